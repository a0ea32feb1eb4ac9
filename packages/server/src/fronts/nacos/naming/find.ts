/**
 * Finds an instance by the address under which a Nacos client knows it.
 *
 * @module
 */

import { unlessCode, withNacosGroup } from '@rollcall/protocol'
import { andThen, type Later } from '@rollcall/runtime'
import { refusal } from '../../../http/problem.ts'
import type { InstanceRef, Operations, ShownInstance } from '../../../operations/index.ts'
import { type NacosService } from '../names.ts'
import { hostOf, type NacosHost } from './host.ts'
import { bare, refOf, type Spot } from './instance.ts'
import { offerTo } from './lists.ts'

export interface InstanceWithHost {
  readonly instance: ShownInstance
  readonly host: NacosHost
}

interface Sought {
  readonly service: NacosService
  readonly spot: Spot
}

/**
 * Returns the reference of the instance that is registered at this address in any cluster, or else
 * the reference that a new instance would get.
 */
export function refAt(
  { instances }: Operations,
  { service, spot }: Sought,
  isPersistent?: boolean,
): InstanceRef {
  const ref = refOf(service, spot)
  return spot.copyId ? ref : instances.names.atAddress(ref, { protocol: 'nacos', isPersistent })
}

/**
 * Finds the instance at an address, preferring the named cluster. Also finds instances of other
 * protocols, whose ids have a different form. Throws `instance_not_found`.
 */
export function findHost(
  operations: Operations,
  { service, spot }: Sought,
): Later<InstanceWithHost> {
  const { instances, locations } = operations
  const ref = refAt(operations, { service, spot })
  const own = unlessCode('instance_not_found', () => instances.instance(ref).instance)
  const place = { host: bare(spot.ip), port: spot.port }
  return andThen(own ? [own] : locations.instancesAt(service.key, place), (candidates) => {
    const found = candidates.flatMap((instance) => {
      const host = hostOf(service, instance, offerTo(operations))
      return host?.port === place.port && bare(host.ip) === place.host ? [{ instance, host }] : []
    })
    const best = found.find(({ host }) => host.clusterName === spot.cluster) ?? found[0]
    if (best) return best
    const message = `Service "${withNacosGroup(service)}" has no instance ${spot.ip}:${spot.port}; register it first.`
    throw refusal('instance_not_found', message)
  })
}
