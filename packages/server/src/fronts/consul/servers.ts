/**
 * The nodes of Rollcall as the servers of Consul, and the nodes that exist without a registration.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import { hostAndPortOf, nodeOfAgent } from '../../operations/index.ts'
import type { NodeFields, Operations } from '../../operations/index.ts'
import { agentOf } from './agent.ts'

export interface Server {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** In the order of their names, so that all nodes name the same leader. */
export function serversOf({ instances }: Operations): Server[] {
  const { own } = instances.snapshot({ env: instances.place.env, service: DISCOVERY_SERVICE })
  return [...own]
    .flatMap(({ id, record }) => {
      const at = hostAndPortOf(record.content.addresses)
      return at ? { name: originalName(id), host: at.host, port: at.port } : []
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** The name that the caller knows as its own. Behind a proxy, it is that of the server. */
export function ownNodeName(request: PlainRequest): string {
  return agentOf(request).name || request.operations.instances.place.node
}

/** Returns the node of the caller or of a server, if it has this name. `agent/self` names both. */
export function agentNamed(request: PlainRequest, name: string): NodeFields | undefined {
  const isMeant = (other: string): boolean => other.toLowerCase() === name.toLowerCase()
  const agent = agentOf(request)
  if (isMeant(agent.name)) return nodeOfAgent(agent)
  const server = serversOf(request.operations).find((one) => isMeant(one.name))
  return server && nodeOfAgent({ name: server.name, address: server.host })
}
