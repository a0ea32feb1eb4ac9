/**
 * The nodes of Rollcall as Consul's clients see its servers and its data centre.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import { hostAndPortOf, type Operations } from '../../operations/index.ts'

/** The name of Consul's only data centre. It is the same on all nodes, since clients change nodes. */
export const DATACENTER = 'dc1'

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

export function serverNamed(operations: Operations, name: string): Server | undefined {
  return serversOf(operations).find((one) => one.name.toLowerCase() === name.toLowerCase())
}
