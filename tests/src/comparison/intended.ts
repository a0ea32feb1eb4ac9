/**
 * The intended differences between the last release and the checkout, each with its reason.
 * After a release, set `BASELINE` to that release and empty the list.
 *
 * @module
 */

import type { Release } from '../../../scripts/programs/releases.ts'
import type { IntendedDifference } from './judge/explain.ts'

/** The release whose answers the entries call `old`. They apply to no other comparison. */
export const BASELINE: Release = '0.6.0'

const MACHINE_ROUTES: readonly IntendedDifference[] = [
  { place: 'status', old: 404, new: /^(?:200|4\d\d)$/ },
  { place: /^body\.(?:code|type|title)$/, old: /route.not.found/i, new: /instance.not.found/i },
  { place: 'body.detail', old: /There is no route/, new: /No machine or instance|has no instance/ },
].map((difference) => ({
  reason: 'The routes for the instances of a machine are new.',
  call: /\/registry\/v1\/(?:machine\b|services\/\{service\}\/instances\/\{id\}\/machine)/,
  ...difference,
}))

const DISCOVERY_FIELD: IntendedDifference = {
  reason: 'The list of the valid fields of a registration has the new field `discovery`.',
  call: /PUT \/registry\/v1\/services\/\{service\}\/instances\/\{id\}/,
  place: /^body\.(?:detail|details\.reason)$/,
  old: /the valid fields are/,
  new: (old) => old.replace('removeAfterDownMs', '$&, discovery'),
}

const SINGULAR_IN_TIMELINE: IntendedDifference = {
  reason: 'A sentence of the timeline uses the singular for one instance.',
  call: /\/timeline/,
  place: /^body\.sentences\[\d+\]$/,
  old: / 1 were up/,
  new: (old) => old.replace(' 1 were up', ' 1 was up'),
}

export const INTENDED: readonly IntendedDifference[] = [
  ...MACHINE_ROUTES,
  DISCOVERY_FIELD,
  SINGULAR_IN_TIMELINE,
]
