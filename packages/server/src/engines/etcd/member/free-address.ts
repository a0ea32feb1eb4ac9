import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { isSystemError } from '@rollcall/runtime'
import { unavailable } from '../../../catalog/engine/refusals.ts'

/** Resolves the host to an IP address, which etcd requires. Rejects if etcd cannot listen there. */
export async function freeAddress(raft: string): Promise<string> {
  const { hostname, port } = new URL(`tcp://${raft}`)
  try {
    const { address, family } = await lookup(hostname.replace(/^\[|\]$/g, ''))
    const server = createServer((socket) => socket.destroy()).listen(Number(port), address)
    await once(server, 'listening')
    await once(server.close(), 'close')
    return family === 6 ? `[${address}]:${port}` : `${address}:${port}`
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw unavailable(
      error.code === 'EADDRINUSE'
        ? `The raft address ${raft} is in use; stop the other process, or choose another port.`
        : `This machine cannot listen at the raft address ${raft} (${error.code}); correct --raft.`,
      'member_failed',
    )
  }
}
