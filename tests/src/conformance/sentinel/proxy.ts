/**
 * A `TcpProxy` to the address in its argument, as a process for another network namespace. It prints
 * its own address.
 *
 * @module
 */

import { TcpProxy } from '@rollcall/runtime/testing'

const proxy = await TcpProxy.open(process.argv[2])
process.stdout.write(`${proxy.address}\n`)
