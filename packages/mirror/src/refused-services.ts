/**
 * Detects services that the token may not read, which Rollcall's lists silently omit. If a mirror
 * treated their instances as gone, a change of the access file would remove running instances from
 * the other side.
 *
 * @module
 */

import { eachOf } from '@rollcall/client/http'
import { API_BASE } from '@rollcall/protocol'
import { segmentOf, type Endpoint } from './endpoint.ts'
import type { SideReading } from './side.ts'

const READS_AT_ONCE = 8

/** Resolves with the refusal of Rollcall, or with undefined if the token may read the service. */
export type RefusalOf = (service: string) => Promise<string | undefined>

/**
 * Returns Rollcall's refusal if the token may not read the service. `native` is the endpoint for
 * the native API. `env` defaults to the env of the nodes.
 */
export async function refusalToRead(
  native: Endpoint,
  { service, env }: { readonly service: string; readonly env?: string | undefined },
): Promise<string | undefined> {
  const query = env === undefined ? '' : `?env=${segmentOf(env)}`
  const answer = await native.send('GET', `${API_BASE}/services/${segmentOf(service)}${query}`)
  return answer.status === 403 ? native.unavailable(answer).message : undefined
}

/** Hides the services that have copies, are missing in the reading, and may not be read. */
export async function hidingRefused(
  reading: SideReading,
  expected: ReadonlySet<string>,
  refusalOf: RefusalOf,
): Promise<SideReading> {
  const listed = new Set(reading.entries.map(({ service }) => service))
  const missing = [...expected].filter((service) => !listed.has(service))
  const refusals = new Map<string, string>()
  await eachOf(missing, READS_AT_ONCE, async (service) => {
    const refusal = await refusalOf(service)
    if (refusal !== undefined) refusals.set(service, refusal)
    return true
  })
  const [doubt = reading.doubt] = refusals.values()
  // A mirror that starts learns of existing copies only in this round, so it has not asked about them.
  const isUnchecked = (service: string): boolean => !expected.has(service) && !listed.has(service)
  const hides = (service: string): boolean =>
    refusals.has(service) || isUnchecked(service) || reading.hides(service)
  return { ...reading, doubt, hides }
}
