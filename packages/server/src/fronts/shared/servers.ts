/**
 * The nodes of Rollcall as Consul's clients see its servers and its data centre.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import { hostAndPortOf, type Operations } from '../../operations/index.ts'

/** The data centre of a caller that names no site. It is the same on all nodes, since clients change nodes. */
export const DATACENTER = 'dc1'

/** False on a node without links and with the policy `all`, whose zone is just one that instances may declare. */
export function knowsSites({ instances }: Pick<Operations, 'instances'>): boolean {
  return instances.place.sites !== 'all' || instances.siteNames().length > 1
}

/** Whether each site is a data centre with the name of its zone, also for callers that name none. */
export function hasSiteNames({ instances }: Operations): boolean {
  return instances.place.sites !== 'all' && instances.siteNames().length > 1
}

export function ownDatacenter(operations: Operations): string {
  return hasSiteNames(operations) ? operations.instances.place.zone : DATACENTER
}

/** Returns the data centres that clients can discover, starting with the one that `agent/self` names. */
export function datacentersOf(operations: Operations): readonly string[] {
  return hasSiteNames(operations) ? operations.instances.siteNames() : [DATACENTER]
}

/** Whether a name is `dc1` and means the same as no data centre. A site with that name may take it over. */
export function isDefaultDatacenter(name: string | undefined, { instances }: Operations): boolean {
  if (name !== DATACENTER) return false
  return instances.place.sites === 'all' || !instances.siteNames().includes(name)
}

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
