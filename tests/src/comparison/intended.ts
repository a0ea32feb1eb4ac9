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
  ...[
    { place: 'status', old: 403, new: 404 },
    { place: 'body.detail', old: /may not write/, new: /may not read/ },
    { place: 'body.details.may', old: 'write', new: 'read' },
  ].map((difference) => ({
    reason: "A reader may see a machine's own rules.",
    call: /GET \/registry\/v1\/sentinel\/apps\/.*\/held/,
    ...difference,
  })),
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
  ...['body.detail', 'body.details.reason'].map((place) => ({
    reason: 'The refusal lists the new field of a namespace.',
    call: /POST \/registry\/v1\/namespaces/,
    place,
    old: /name, kind, match, comment/,
    new: /name, kind, match, comment, copyTemplates/,
  })),
  {
    reason: 'The route is new.',
    call: /GET \/registry\/v1\/changes/,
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
  ...['body.sentence', 'body.weightWarning'].map((place) => ({
    reason: 'Nacos clients may ignore weights too.',
    call: /^weights: .*explain/,
    place,
    old: /DNS clients get weights only in SRV records/,
    new: /Nacos clients such as Dubbo.* ignore weights.* DNS clients get weights only in SRV records/,
  })),
  {
    reason: 'The admin API of Nacos 3 is new.',
    call: /\/nacos\/v3\/admin\//,
    place: 'status',
    old: 501,
    new: /^(?:200|400|403|404)$/,
  },
  {
    reason: 'The refusal names the part of the admin API that is still missing.',
    call: /\/nacos\/v3\/admin\//,
    place: 'body.data',
    old: /does not have the Nacos console/,
    new: /has no protectThreshold/,
  },
  {
    reason: 'The actuator probes and the link to the dashboard are new.',
    call: /GET \/nacos(?:\/actuator\/health|\/index\.html|\/?(?: |$))/,
    place: 'status',
    old: /^(?:401|403|404|501)$/,
    new: 200,
  },
  {
    reason: 'A missing parameter has its own code in Nacos 3.',
    call: /\/nacos\/v3\/client\//,
    place: 'body.code',
    old: 20_002,
    new: 10_000,
  },
  {
    reason: 'A missing parameter has its own message in Nacos 3.',
    call: /\/nacos\/v3\/client\//,
    place: 'body.message',
    old: 'parameter validate error',
    new: 'parameter missing',
  },
  {
    reason: 'An empty list has no pages, as in Nacos.',
    call: /GET \/nacos\/v3\/admin\/ns\/service\/list/,
    place: 'body.data.pagesAvailable',
    old: 1,
    new: 0,
  },
]
