/**
 * The intended differences between the last release and the checkout, each with its reason.
 * After a release, set `BASELINE` to that release and empty the list.
 *
 * @module
 */

import type { Release } from '../../../scripts/programs/releases.ts'
import type { IntendedDifference } from './judge/explain.ts'

/** The release whose answers the entries call `old`. They apply to no other comparison. */
export const BASELINE: Release = '0.8.0'

export const INTENDED: readonly IntendedDifference[] = [
  {
    reason: 'The parameter is new.',
    call: /POST \/registry\/v1\/machine\/undrain.* \[query reason=/,
    place: 'status',
    old: 400,
    new: 200,
  },
  ...['body.detail', 'body.details.reason'].map((place) => ({
    reason: 'The refusal lists the new parameter.',
    call: /POST \/registry\/v1\/machine\/undrain/,
    place,
    old: /host, writable, allHolds/,
    new: /host, writable, reason, allHolds/,
  })),
  {
    reason: 'The route is new.',
    call: /GET \/registry\/v1\/cluster\/doctor/,
    place: 'status',
    old: 404,
    new: /^(?:200|400|403)$/,
  },
  {
    reason: 'The checks are new.',
    call: /GET \/registry\/v1\/doctor/,
    place: 'body.checks',
    old: /"audit"\]$/,
    new: /"audit","instances","updates"\]$/,
  },
]
