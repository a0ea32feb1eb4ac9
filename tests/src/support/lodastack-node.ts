/**
 * A real node for the tests of lodastack's API.
 *
 * @module
 */

import { Lodastack } from './lodastack.ts'
import { startServer, type ServerOptions } from './spawn-server.ts'

const ROOT = ['--root-name', 'loda']

/** A node with the lodastack API, and a client. */
export async function startRegistry(options: ServerOptions = {}) {
  const server = await startServer({ ...options, args: [...ROOT, ...(options.args ?? [])] })
  return { server, client: new Lodastack(server.url), [Symbol.asyncDispose]: () => server.kill9() }
}
