/**
 * Finds an instance by the address that a client of Nacos knows it by.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import { stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import { refusal } from '../../../http/problem.ts'
import type {
  InstanceRef,
  Instances,
  Operations,
  ShownInstance,
} from '../../../operations/index.ts'
import { withGroup, type NacosService } from '../names.ts'
import { hostOf, type Host } from './host.ts'
import { bare, refOf, type Spot } from './instance.ts'
import { offerTo } from './lists.ts'

export interface Found {
  readonly instance: ShownInstance
  readonly host: Host
}

export function instanceAt(instances: Instances, ref: InstanceRef): ShownInstance | undefined {
  try {
    return instances.instance(ref).instance
  } catch (error) {
    if (hasCode(error, 'instance_not_found')) return undefined
    throw error
  }
}

/** Also finds the instances of other protocols, which have other ids. Throws `instance_not_found`. */
export function findHost(
  operations: Operations,
  clock: Clock,
  { service, spot }: { readonly service: NacosService; readonly spot: Spot },
): Later<Found> {
  const { instances } = operations
  const own = instanceAt(instances, refOf(service, spot))
  const offer = offerTo(operations)
  function* search(): Steps<Found> {
    for (const instance of own ? [own] : instances.snapshot(service.key).instances) {
      const host = hostOf(service, instance, offer)
      const isThere = host?.port === spot.port && bare(host.ip) === bare(spot.ip)
      if (isThere && host.clusterName === spot.cluster) return { instance, host }
      yield 1
    }
    const message = `Service "${withGroup(service)}" has no instance ${spot.ip}:${spot.port} in cluster "${spot.cluster}"; register it first.`
    throw refusal('instance_not_found', message)
  }
  return stepwise(clock, search())
}
