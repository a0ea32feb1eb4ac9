/**
 * The intended differences between the last release and the checkout, each with its reason.
 * After a release, set `BASELINE` to that release and empty the list.
 *
 * @module
 */

import type { Release } from '../../../scripts/programs/releases.ts'
import type { IntendedDifference } from './judge/explain.ts'

/** The release whose answers the entries call `old`. They apply to no other comparison. */
export const BASELINE: Release = '0.7.0'

const VARY_REASON = 'A cache must keep apart the answers that a request header selects.'

const MORE_IN_VARY: readonly IntendedDifference[] = [
  {
    call: /GET \/registry\/v1\/services\/\{service\}|> native service/,
    old: 'accept-encoding, origin',
    new: 'x-rollcall-zone, accept-encoding, origin',
  },
  {
    call: /GET \/discovery\/(?:fetch|poll)|> bilibili fetch/,
    old: 'accept-encoding, origin',
    new: 'user-agent, accept-encoding, origin',
  },
  {
    call: /GET \/eureka(?:\/v2)?\/apps\/?(?:$|[ ?]|\{app\} \[path app=\])|^weights: APISIX/,
    old: 'accept, accept-encoding, origin',
    new: 'accept, via, user-agent, accept-encoding, origin',
  },
  {
    call: /GET \/eureka\/|> Eureka (?:app|vip)/,
    old: 'accept, accept-encoding, origin',
    new: 'accept, via, accept-encoding, origin',
  },
].map((entry) => ({ reason: VARY_REASON, place: 'headers.vary', ...entry }))

const DEFAULT_WEIGHT_KEY: IntendedDifference = {
  reason: 'Kratos 2 counts a missing key as 100, so a canary with the weight 1 got most calls.',
  call: /^weights: canary > (?:Eureka|Consul health)/,
  place: /\[0\]\.(?:metadata(?:\[0\])?|Service\.Meta)\.weight$/,
  old: undefined,
  new: /^(?:"1"|\[\{"#text":"1"\}\])$/,
  triedWith: ['Kratos 2.8.3 with Eureka'],
}

const NEW_DRAIN_PARAMETER =
  /POST \/registry\/v1\/machine\/(?:un)?drain.* \[(?:query (?:holdMs|reason|writable|allHolds)=|an endless hold|a long reason)/

const MACHINE_DRAINS: readonly IntendedDifference[] = [
  {
    reason: 'The route is new.',
    call: /GET \/registry\/v1\/machine\/drains/,
    place: 'status',
    old: 404,
    new: /^[24]00$/,
  },
  ...[
    { place: 'status', old: 400, new: 200 },
    { place: /^body\.(?:detail|details\.reason)$/, old: /cannot have the/, new: /must be/ },
    { place: 'body.details.field', old: 'query', new: /^"query\./ },
    { place: 'body.details.unknown', old: /holdMs|reason|writable|allHolds/, new: undefined },
  ].map((entry) => ({ reason: 'The parameter is new.', call: NEW_DRAIN_PARAMETER, ...entry })),
  {
    reason: 'The message lists the new parameters too.',
    call: /POST \/registry\/v1\/machine\/(?:un)?drain.* \[query unknown=1\]/,
    place: /^body\.(?:detail|details\.reason)$/,
    old: /are: host\.?"$/,
    new: /are: host, (?:holdMs, reason, writable|writable, allHolds)\.?"$/,
  },
  ...[
    { place: 'body.counts.changed', old: 1, new: 0 },
    { place: 'body.counts.unchanged', old: 0, new: 1 },
    { place: 'body.instances[0].outcome', old: 'changed', new: 'unchanged' },
    { place: 'body.instances', old: /"outcome":"changed"/, new: [] },
  ].map((entry) => ({
    reason: 'An earlier variant with a new parameter has already made the change.',
    call: /^native services: POST \/registry\/v1\/machine\/(?:un)?drain.* \[again\]/,
    ...entry,
  })),
]

const RESOURCE_HISTORY: readonly IntendedDifference[] = [
  {
    reason: 'The routes are new.',
    call: /\/registry\/v1\/resource-changes/,
    place: 'status',
    old: 404,
    new: /^[24]\d\d$/,
  },
  {
    reason: 'The routes are new, and refuse an unknown change.',
    call: /\/registry\/v1\/resource-changes\/.*\[(?:path id=|as )/,
    place: /^body\.(?:type|code|title|detail)$/,
    old: /route/i,
    new: /resource.not.found|has no change/i,
  },
  {
    reason: 'A backup contains the history of resources.',
    call: /GET .*\/backup\b/,
    place: /^body\[\d+\]\.count$/,
    old: /^\d+$/,
    new: /^\d+$/,
  },
  {
    reason: 'The catalog contains the history of resources.',
    call: /^lodastack: GET \/api\/v1\/stats/,
    place: 'body.data.sizeBytes',
    old: /^\d+$/,
    new: /^\d+$/,
  },
]

const HELD_RULES: readonly IntendedDifference[] = [
  { place: 'status', old: 404, new: /^(?:200|400|403)$/ },
  {
    place: /^body\.(?:type|code|title|detail)$/,
    old: /route/i,
    new: /instance.not.found|has no healthy machine/i,
  },
].map((entry) => ({
  reason: 'The route is new.',
  call: /GET \/registry\/v1\/sentinel\/apps\/\{app\}\/rules\/\{kind\}\/held/,
  ...entry,
}))

export const INTENDED: readonly IntendedDifference[] = [
  ...MORE_IN_VARY,
  DEFAULT_WEIGHT_KEY,
  ...MACHINE_DRAINS,
  ...RESOURCE_HISTORY,
  ...HELD_RULES,
]
