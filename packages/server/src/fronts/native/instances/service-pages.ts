/**
 * The list of services, page by page.
 *
 * @module
 */

import {
  invalidArgument,
  isName,
  formOfPattern,
  NAME_PATTERN,
  trafficStateOf,
  type ServiceList,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { Steps } from '@rollcall/runtime'
import {
  trafficFactsOf,
  type Instances,
  type ServiceKey,
  type ServiceSummary,
  type ShownInstance,
} from '../../../operations/index.ts'
import { presentProtection } from '../../shared/answers/present-instance.ts'
import { instanceFilter, type InstanceFilter } from '../../shared/requests/instance-filter.ts'
import { foreignCursor, pageSizeOf } from '../cursors.ts'

/** The number of steps that a listed service counts as in a time slice. */
const SERVICE_STEPS = 4

type Counts = Pick<ServiceSummary, 'instanceCount' | 'upCount' | 'zones'>

/** Returns one page; `next` is the cursor of the following one. Throws `invalid_argument`, `limit_exceeded`. */
export function* servicePageOf(
  instances: Instances,
  query: QueryOf<'GET /services'>,
  pageMax: number,
): Steps<ServiceList> {
  const { prefix, cursor } = query
  const limit = pageSizeOf(query, pageMax)
  const env = query.env === '*' ? undefined : (query.env ?? instances.place.env)
  if (env !== undefined && !isName(env)) {
    const reason = `must be * or ${formOfPattern(NAME_PATTERN)}`
    throw invalidArgument(`The query parameter "env" ${reason}.`, { field: 'query.env', reason })
  }
  const after = cursor === undefined ? undefined : parseCursor(cursor, env)
  const filter = instanceFilter(query)
  const services: ServiceList['services'] = []
  for (const summary of instances.list({ env, prefix, after }).withGaps) {
    yield summary ? SERVICE_STEPS : 1
    if (!summary) continue
    const counts =
      filter.key === '' ? summary : yield* countsOf(instances.snapshot(summary).instances, filter)
    if (counts.instanceCount === 0) continue
    const last = services.at(-1)
    if (services.length === limit && last) return { services, next: formatCursor(last) }
    services.push(presentService({ ...summary, ...counts }))
  }
  return { services, next: null }
}

function* countsOf(instances: Iterable<ShownInstance>, filter: InstanceFilter): Steps<Counts> {
  const counts = { instanceCount: 0, upCount: 0, zones: new Map<string, number>() }
  for (const shown of instances) {
    if (filter.fits(shown)) {
      counts.instanceCount += 1
      if (trafficStateOf(trafficFactsOf(shown)) === 'up') counts.upCount += 1
      counts.zones.set(shown.zone, (counts.zones.get(shown.zone) ?? 0) + 1)
    }
    yield 1
  }
  return counts
}

function presentService(summary: ServiceSummary): ServiceList['services'][number] {
  const { service, env, instanceCount, upCount, zones, revision } = summary
  return {
    service,
    env,
    instanceCount,
    upCount,
    zones: Object.fromEntries(zones),
    revision,
    protected: presentProtection(summary.protected),
  }
}

/** A cursor contains the last service of the previous page. */
function formatCursor({ env, service }: ServiceKey): string {
  return Buffer.from(`${env} ${service}`).toString('base64url')
}

function parseCursor(cursor: string, listedEnv: string | undefined): ServiceKey {
  const [env = '', service = '', ...rest] = Buffer.from(cursor, 'base64url').toString().split(' ')
  const isOurs = isName(env) && isName(service) && rest.length === 0
  if (!isOurs || (listedEnv !== undefined && env !== listedEnv)) throw foreignCursor()
  return { env, service }
}
