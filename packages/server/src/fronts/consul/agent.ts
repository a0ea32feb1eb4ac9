/**
 * Identifies the Consul agent of a caller. In Consul, ids are local to an agent. Rollcall has no
 * agents, so the caller's address stands for its agent. `docs/adr/0036-consul-ids-and-agents.md`
 * has the reasons.
 *
 * @module
 */

import { hostname } from 'node:os'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import { nodeOfAgent, PROXY, type Agent, type NodeFields } from '../../consul/index.ts'
import { directAddress } from '../../operations/index.ts'
import { isMirror } from '../shared/readers.ts'
import { serverNamed } from '../shared/servers.ts'

type Asking = Pick<PlainRequest, 'operations' | 'socket' | 'headers'>

let here: Agent | undefined

export function agentOf(request: Asking): Agent {
  const { operations, socket, headers } = request
  // Ignore a mirror's forwarded address, since the mirrors on all machines share their copies.
  const forwarded = isMirror(request) ? undefined : operations.caller.forwardedMachine
  const known = forwarded ?? directAddress(socket.remoteAddress, headers)
  const address = known?.replace(/^::ffff:(?=.*\.)|%.*/, '')
  if (address !== '127.0.0.1' && address !== '::1') return { name: address ?? PROXY, address }
  // Local clients of nodes on other machines have the loopback address too, so use the hostname.
  return (here ??= { name: hostname(), address: '127.0.0.1' })
}

/** Returns the sender's address, which the checks of its registration are allowed to call. */
export function senderOf({ socket, headers }: Asking): string | undefined {
  return directAddress(socket.remoteAddress, headers)
}

/**
 * Returns the Consul node name that the caller knows as its own. Behind a proxy, this is the
 * server's name.
 */
export function ownNodeName(request: Asking): string {
  return agentOf(request).name || request.operations.instances.place.node
}

/**
 * Returns the caller's Consul node or a server's, if it has this name. Clients learn both names
 * from `agent/self`.
 */
export function agentNamed(request: Asking, name: string): NodeFields | undefined {
  const agent = agentOf(request)
  if (agent.name.toLowerCase() === name.toLowerCase()) return nodeOfAgent(agent)
  const server = serverNamed(request.operations, name)
  return server && nodeOfAgent({ name: server.name, address: server.host })
}
