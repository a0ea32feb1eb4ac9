/**
 * Ids in Consul are local to an agent. Rollcall has no agents, so the address of a caller stands for
 * one. `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 * @module
 */

import { hostname } from 'node:os'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import { nodeOfAgent, PROXY, type Agent, type NodeFields } from '../../bridges/consul/index.ts'
import { directAddress } from '../../operations/index.ts'
import { isMirror } from '../shared/readers.ts'
import { serverNamed } from '../shared/servers.ts'

type Asking = Pick<PlainRequest, 'operations' | 'socket' | 'headers'>

let here: Agent | undefined

export function agentOf(request: Asking): Agent {
  const { operations, socket, headers } = request
  // Mirrors on all machines share their copies.
  const forwarded = isMirror(request) ? undefined : operations.caller.forwardedMachine
  const known = forwarded ?? directAddress(socket.remoteAddress, headers)
  const address = known?.replace(/^::ffff:(?=.*\.)|%.*/, '')
  if (address !== '127.0.0.1' && address !== '::1') return { name: address ?? PROXY, address }
  // The clients of the nodes on other machines have this address too.
  return (here ??= { name: hostname(), address: '127.0.0.1' })
}

/** The address that the checks of a registration may call. */
export function senderOf({ socket, headers }: Asking): string | undefined {
  return directAddress(socket.remoteAddress, headers)
}

/** The name that the caller knows as its own. Behind a proxy, it is that of the server. */
export function ownNodeName(request: Asking): string {
  return agentOf(request).name || request.operations.instances.place.node
}

/** Returns the node of the caller or of a server, if it has this name. `agent/self` names both. */
export function agentNamed(request: Asking, name: string): NodeFields | undefined {
  const agent = agentOf(request)
  if (agent.name.toLowerCase() === name.toLowerCase()) return nodeOfAgent(agent)
  const server = serverNamed(request.operations, name)
  return server && nodeOfAgent({ name: server.name, address: server.host })
}
