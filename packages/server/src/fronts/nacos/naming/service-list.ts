/**
 * The names of the services of a group, page by page.
 *
 * @module
 */

import { stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import type { Operations } from '../../../operations/index.ts'
import { envOf, groupIn, prefixOf } from '../names.ts'
import { numberIn } from '../values.ts'
import { serviceAt } from './host.ts'

export interface SentPage {
  readonly namespace?: unknown
  readonly groupName?: unknown
  /** From 1. Dubbo asks for the first page with 0. */
  readonly pageNo?: unknown
  /** Default: all. */
  readonly pageSize?: unknown
}

export interface ServiceNamePage {
  /** The number of services on all pages. */
  readonly count: number
  readonly names: string[]
}

/** Omits the services that the caller may not read, and those of the registry itself. Throws `invalid_argument`. */
export function serviceNames(
  { instances }: Operations,
  clock: Clock,
  sent: SentPage,
): Later<ServiceNamePage> {
  const group = groupIn(sent.groupName)
  const size = Math.max(0, numberIn('pageSize', sent.pageSize) ?? Number.MAX_SAFE_INTEGER)
  const from = (Math.max(1, numberIn('pageNo', sent.pageNo) ?? 1) - 1) * size
  const env = envOf(sent.namespace, instances.place.env)
  const services = instances.list({ env, prefix: prefixOf(group) })
  function* collect(): Steps<ServiceNamePage> {
    const names: string[] = []
    let count = 0
    for (const key of services) {
      yield 1
      const service = serviceAt(instances, key)
      if (service?.group !== group) continue
      if (count >= from && names.length < size) names.push(service.name)
      count += 1
    }
    return { count, names }
  }
  return stepwise(clock, collect())
}
