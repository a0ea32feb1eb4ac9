/**
 * Nodes that reach each other at their advertised addresses, which those of `Cluster` do not.
 *
 * @module
 */

import { freePort, until } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { runCli } from './run-cli.ts'
import { startServer, type Server } from './spawn-server.ts'

/** Starts the nodes `a`, `b` and `c` with `--peers` for one test, and waits until all know each other. */
export async function startPeerNodes(): Promise<Readonly<Record<'a' | 'b' | 'c', Server>>> {
  const addresses = { a: await freeAddress(), b: await freeAddress(), c: await freeAddress() }
  const peers = Object.values(addresses).join(',')
  const start = async (id: keyof typeof addresses): Promise<Server> => {
    const node = await startServer({ http: addresses[id], args: ['--id', id, '--peers', peers] })
    onTestFinished(() => node[Symbol.asyncDispose]())
    await until(`${id} hears the other nodes`, async () => {
      const { stdout } = await runCli(['members', '--server', node.url])
      return stdout.match(/\balive\b/g)?.length === 3 || undefined
    })
    return node
  }
  const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')])
  return { a, b, c }
}

async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}`
}
