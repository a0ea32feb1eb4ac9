/**
 * Lists the names of the services in a group, page by page. Clients poll this list, so each page is
 * cached until a service appears or disappears.
 *
 * @module
 */

import type { Later, Steps } from '@rollcall/runtime'
import type { Instances, Operations, ServiceKey } from '../../../operations/index.ts'
import type { AnswerCache, SizedValue } from '../../shared/answers/answer-cache.ts'
import { envOf, groupIn, isShortened, prefixOf } from '../names.ts'
import { numberIn } from '../values.ts'
import { serviceAt } from './host.ts'

export interface SentPage {
  readonly namespace?: unknown
  readonly groupName?: unknown
  /** The page number, starting at 1. Dubbo asks for the first page with 0. */
  readonly pageNo?: unknown
  /** Default: all services on one page. */
  readonly pageSize?: unknown
}

/** A page of service names. Callers that get the same names get the same object. */
export interface ServiceNamePage extends SizedValue {
  /** The number of services on all pages. */
  readonly count: number
  readonly names: readonly string[]
  /**
   * Whether a stored name was shortened. The original name is then read from the service's
   * instances, so any change may affect the page.
   */
  readonly dependsOnInstances: boolean
}

interface PageQuery {
  readonly group: string
  /** The index of the first name. */
  readonly from: number
  readonly size: number
}

/**
 * The estimated memory of a name: the string, its array slot, and its part of an encoded answer.
 */
const NAME_BYTES = 40
const BYTES_PER_CHARACTER = 4

/**
 * Returns a page of service names. Omits the services that the caller may not read, and the
 * registry's own services. Throws `invalid_argument`.
 */
export function serviceNames(
  { instances, caller }: Operations,
  answers: AnswerCache,
  sent: SentPage,
): Later<ServiceNamePage> {
  const group = groupIn(sent.groupName)
  const size = Math.max(0, numberIn('pageSize', sent.pageSize) ?? Number.MAX_SAFE_INTEGER)
  const from = (Math.max(1, numberIn('pageNo', sent.pageNo) ?? 1) - 1) * size
  const env = envOf(sent.namespace, instances.place.env)
  // This call checks the rights of the caller. It reads no service until `collect` asks for one.
  const services = instances.list({ env, prefix: prefixOf(group) })
  const rights = instances.readable(env) ? caller.rights.digest : ''
  const id = `nacos services ${JSON.stringify([env, group, from, size, rights])}`
  return answers.get({
    id,
    version() {
      const last = answers.last(id) as ServiceNamePage | undefined
      return last?.dependsOnInstances ? `change ${instances.revision}` : instances.listRevision
    },
    make: () => collect(instances, services.withGaps, { group, from, size }),
  })
}

function* collect(
  instances: Instances,
  services: Iterable<ServiceKey | undefined>,
  { group, from, size }: PageQuery,
): Steps<ServiceNamePage> {
  const page = { count: 0, names: [] as string[], dependsOnInstances: false, heldBytes: 0 }
  for (const key of services) {
    yield 1
    if (!key) continue
    page.dependsOnInstances ||= isShortened(key.service)
    const service = serviceAt(instances, key)
    if (service?.group !== group) continue
    if (page.count >= from && page.names.length < size) {
      page.names.push(service.name)
      page.heldBytes += NAME_BYTES + BYTES_PER_CHARACTER * service.name.length
    }
    page.count += 1
  }
  return page
}
