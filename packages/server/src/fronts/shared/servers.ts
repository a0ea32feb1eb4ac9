/**
 * Presents Rollcall's nodes and sites to Consul clients as servers and data centres.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import { hostAndPortOf, type Operations } from '../../operations/index.ts'

/**
 * The data centre of a caller that names no site. It is the same on all nodes, since clients switch
 * between nodes.
 */
export const DATACENTER = 'dc1'

/**
 * Whether this node distinguishes sites. False if it has no links to other sites and has the policy
 * `all`; its zone is then just one of the zones that instances may declare.
 */
export function knowsSites({ instances }: Pick<Operations, 'instances'>): boolean {
  return instances.place.sites !== 'all' || instances.siteNames().length > 1
}

/**
 * Whether each site appears as a data centre named after its zone, even to callers that name no
 * data centre.
 */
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

/**
 * Whether a name is `dc1` and is equivalent to naming no data centre. If a site is called `dc1`,
 * the name may refer to that site instead.
 */
export function isDefaultDatacenter(name: string | undefined, { instances }: Operations): boolean {
  if (name !== DATACENTER) return false
  return instances.place.sites === 'all' || !instances.siteNames().includes(name)
}

export interface Server {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** Returns the nodes of this site, sorted by name so that all nodes report the same leader. */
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
