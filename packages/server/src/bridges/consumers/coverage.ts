/**
 * Describes the gaps in an answer about consumers: which callers may be missing, and why. Pure.
 *
 * @module
 */

import type { Coverage } from '@rollcall/protocol'
import { compareText } from '@rollcall/runtime'
import type { Shares } from '../calls/node-shares.ts'
import type { Share } from './shares.ts'
import { KEEP_S } from './use-table.ts'

export const CAVEATS = {
  byAddress:
    'A caller that sends no name is matched by its address, which is a guess on a shared machine.',
  dns: 'A resolver hides its clients: the address of a DNS query may be that of the resolver.',
  proxy:
    'A proxy that is not in "trustedProxies" hides its clients, and a client that keeps an address without asking again is not seen.',
  readAll:
    'Callers that fetch all services at once, as Eureka clients do, do not show which ones they use.',
  plainReads: 'Clients that read the key without a watch are not listed.',
  zones: 'Callers that use nodes in other sites are not listed; ask those nodes too.',
} as const

/** `general` has the caveats that do not depend on the nodes. */
export function coverageOf(
  { answers, failures }: Shares<Share>,
  { nowMs, general }: { readonly nowMs: number; readonly general: readonly string[] },
): Coverage {
  const shares = [...answers].sort(([a], [b]) => compareText(a, b))
  const young = shares.filter(([, { ageS }]) => ageS < KEEP_S)
  const full = shares.filter(([, { isFull }]) => isFull).map(([id]) => id)
  const gaps = [...failures.values()].sort().map((failure) => `${failure} Its callers are missing.`)
  if (young.length > 0) {
    const ages = young.map(([id, { ageS }]) => `${id} started ${spanText(ageS)} ago`)
    gaps.push(`A node knows only the callers since its start: ${ages.join(', ')}.`)
  }
  if (full.length > 0) {
    const advice =
      'look for a flood of look-ups, or raise "limits.consumersMax" or the memory limit'
    gaps.push(`The table of ${full.join(', ')} had no room for some callers; ${advice}.`)
  }
  const nodes = [
    ...shares.map(([id, { ageS }]) => ({ id, since: nowMs - ageS * 1_000 })),
    ...Array.from(failures, ([id, failure]) => ({ id, failure })),
  ].sort((a, b) => compareText(a.id, b.id))
  return { nodes, complete: gaps.length === 0, caveats: [...gaps, ...general] }
}

function spanText(spanS: number): string {
  if (spanS < 120) return `${spanS} s`
  return spanS < 7_200 ? `${Math.floor(spanS / 60)} min` : `${Math.floor(spanS / 3_600)} h`
}
