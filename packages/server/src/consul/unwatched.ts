/**
 * Finds the services that would stay passing after their machine has failed, or has lost their
 * address, since neither a check nor Rollcall's agent would notice that.
 *
 * @module
 */

import { isIP } from 'node:net'
import { inSlices } from '@rollcall/runtime'
import { isOfAgent } from './ids.ts'
import { namesOf } from './machine-names.ts'
import type { ConsulParts } from './parts.ts'
import type { IndexedRegistration } from './registration-index.ts'
import { hostIn } from './registration.ts'

/**
 * - `no_agent`: the service's Consul node is not tied to a machine with an agent.
 * - `lost_address`: it is tied to a machine, but that machine no longer has the service's address.
 */
type UnwatchedKind = 'no_agent' | 'lost_address'

/** For each kind, the number of instances without a check by service name. */
export type Unwatched = Readonly<Record<UnwatchedKind, ReadonlyMap<string, number>>>

type Parts = Pick<ConsulParts, 'index' | 'sightings' | 'clock'>

export async function findUnwatched(parts: Parts): Promise<Unwatched> {
  const found = { no_agent: new Map<string, number>(), lost_address: new Map<string, number>() }
  await inSlices(parts.clock, Array.from(parts.index.services()), (one) => {
    const kind = kindOf(one, parts)
    if (kind) found[kind].set(one.key.service, (found[kind].get(one.key.service) ?? 0) + 1)
  })
  return found
}

function kindOf(one: IndexedRegistration, { index, sightings }: Parts): UnwatchedKind | undefined {
  const { registration } = one
  // In Consul too, nothing watches a service of `catalog/register`.
  if (!isOfAgent(one) || (registration.checks ?? []).length > 0) return undefined
  const { checks = [], machine } = index.nodeNamed(registration.node)?.registration ?? {}
  if (checks.length > 0) return undefined
  if (machine === undefined) return 'no_agent'
  const { node } = registration
  const places = sightings.allOf(machine)
  const isAtNode = isIP(node) !== 0 && hostIn(registration) === node
  const isLost = places.length > 0 && !places.some(({ shown }) => namesOf(shown).has(node))
  return isAtNode && isLost ? 'lost_address' : undefined
}
