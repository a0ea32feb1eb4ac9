/**
 * The intended differences between the last release and the checkout, each with its reason.
 * After a release, set `BASELINE` to that release and empty the list.
 *
 * @module
 */

import type { Release } from '../../../bench/src/tools/releases.ts'
import type { IntendedDifference } from './judge/explain.ts'

/** The release whose answers the entries call `old`. They apply to no other comparison. */
export const BASELINE: Release = '0.5.0'

type Change = Omit<IntendedDifference, 'reason' | 'call'>

/** Returns the entries of changes that have the same reason and occur in the same calls. */
function because(reason: string, call: RegExp, changes: readonly Change[]): IntendedDifference[] {
  return changes.map((change) => ({ reason, call, ...change }))
}

const CLIENT_CHANGES_A_FIELD = because(
  'If a client without a session registers another value than before, that value replaces the value of an operator.',
  /^lifecycle: (?:native|bilibili|eureka(?:-xml)?|nacos(?:-grpc)?)-(?:patched|updated), (?:restarted with other values|drained|registered while drained)/,
  [
    { place: /[._]version(?:\[0\]\.#text)?$/, old: /^"1(?:-canary)?"$/, new: '2' },
    { place: /\.(?:weight|Passing)$/, old: /^(?:7|1|0\.5)$/, new: 3 },
    { place: /\.data\.weight$/, old: /^(?:1792|256)$/, new: 768 },
    { place: /\.metadata\.weight$/, old: /^"[71]"$/, new: '3' },
    { place: /\.metadata\.weight$/, old: /^"[71]"$/, new: undefined },
    { place: /(?:exactWeight|rollcall[._]weight)$/, old: /0\.5/, new: undefined },
    {
      place: /\.clientValues(?:\.weight|\.metadata(?:\.version)?)?$/,
      old: /3|"2"/,
      new: undefined,
    },
  ],
)

const CANCEL_DELETES_CHECKPOINT = because(
  'A cancelled instance loses its checkpoint, so that another machine with its id skips no data.',
  /^worker groups: db-\d, read the checkpoint after a cancel$/,
  [{ place: 'status', old: 200, new: 204 }],
)

const ROUTES_REMOVE_MACHINES = because(
  "The routes with which an operator removes Sentinel's machines are new.",
  /: DELETE \/registry\/v1\/sentinel\/apps\/\{app\}\/(?:unhealthy-)?machines/,
  [{ place: 'status', old: 404, new: /^(?:200|4\d\d)$/ }],
)

const ROUTE_DELETES_CHECKPOINT = because(
  'The route with which an operator deletes a checkpoint is new.',
  /: DELETE \/registry\/v1\/groups\/\{name\}\/shards\/\{shard\}\/checkpoint/,
  [{ place: 'status', old: 405, new: /^(?:204|4\d\d)$/ }],
)

const ONE_DATA_CENTRE = because(
  'Under `--sites all`, the list of data centres has only the name that every call accepts.',
  /^zones: GET \/v1\/catalog\/datacenters$/,
  [{ place: 'body', old: ['east', 'west'], new: ['dc1'] }],
)

const ANYTHING = /./

const DRAIN_OUTLASTS_EUREKA = because(
  'The drain of an operator holds when a Eureka application deregisters and registers again.',
  /^lifecycle: eureka(?:-xml)?-patched, (?:cancelled > native explain|registered after the cancel)/,
  [
    {
      place: /[sS]tatus(?:\[0\]\.#text)?$|\.state$/,
      old: /^"(?:up|UP|UNKNOWN)"$/,
      new: /^"out_of_service"$/i,
    },
    { place: /\.status$/, old: 1, new: 2 },
    { place: /\.(?:upCount|share)$/, old: 1, new: 0 },
    { place: /apps__hashcode/, old: 'UP_1_', new: 'OUT_OF_SERVICE_1_' },
    { place: 'body.verdict', old: 'visible', new: 'held_by_status' },
    { place: 'body.sentence', old: /is registered and up/, new: /an operator has overridden/ },
    { place: 'body.history', old: /override_lifted/, new: /^(?!.*override_lifted)/ },
    { place: /\.Checks$/, old: ANYTHING, new: /critical/ },
    { place: /\.(?:hosts|data)$/, old: /10\.0\.0\.5/, new: /^(?:\[\]|"")$/ },
    { place: 'body.code', old: 200, new: 404 },
    { place: 'body.message', old: '', new: /has no instance with this status/ },
    { place: 'status', old: 'NOERROR', new: 'NXDOMAIN' },
  ],
)

const EUREKA_ENDS_ITS_OVERRIDE = because(
  "An override that was set through Eureka's API names that protocol, and is lifted after the cancel, as with Nacos and Consul.",
  /^lifecycle: eureka(?:-xml)?-updated, .* > native explain$/,
  [
    {
      place: 'body.sentence',
      old: /status of its client\./,
      new: /until it is deregistered with eureka/,
    },
    { place: /^body\.history\[\d\]\.event$/, old: 'override_lifted', new: 'cancelled' },
    { place: /^body\.history\[\d\]\.event$/, old: 'cancelled', new: 'override_lifted' },
    { place: /^body\.history\[\d\]\.detail$/, old: /client without a session/, new: undefined },
  ],
)

const EXPLAIN_FINDS_THE_CANCEL = because(
  '`explain` says who has cancelled an instance, also if the deregistration has lifted an override.',
  /^lifecycle: .* > native explain$/,
  [{ place: 'body.sentence', old: /no details are known/, new: /was cancelled at <ISO time> \(b/ }],
)

/** The old and the new wording of a part of a message. */
type Rewording = readonly [old: string, new: string]

/** Returns one entry for each rewording. It accepts a text only if nothing else has changed in it. */
function reworded(place: RegExp, rewordings: readonly Rewording[]): Change[] {
  const reword = (old: string): string =>
    rewordings.reduce((text, [from, to]) => text.replace(from, to), old)
  return rewordings.map(([from]) => ({ place, old: new RegExp(from), new: reword }))
}

const EXPLAIN_IS_REWORDED = because(
  'The sentence of `explain` is reworded. Programs find the same facts in the other fields.',
  /explain/,
  reworded(/^body\.sentence$/, [
    ['It is asked for by', 'This service is looked up by'],
    ['It lives with a connection of its client to', "It is tied to its client's connection to"],
  ]),
)

const ERRORS_ARE_REWORDED = because(
  'The text of an error is reworded. Its status and code are the same.',
  ANYTHING,
  reworded(/^body\.(?:detail|data)$/, [
    ['has no services of Consul', 'contains no Consul services'],
    ['is not one of the audit log', 'does not belong to the audit log'],
    ['and with it the candidacies under it', 'together with its candidacies'],
    ["the API of Nacos' console and administration", 'the Nacos console and administration APIs'],
  ]),
)

const WEIGHT_IN_METADATA = because(
  "Eureka and Consul clients get the weight in the metadata, where Spring's balancer reads it.",
  /Eureka|Consul|\/eureka\/|\/v1\/(?:health|catalog|agent)\//i,
  [
    { place: /(?:metadata(?:\[0\])?|Meta)\.weight$/, old: undefined, new: /"\d+"/ },
    { place: /(?:metadata(?:\[0\])?|Meta)\.weight(?:\[0\]\.#text)?$/, old: '2', new: '7' },
  ],
)

export const INTENDED: readonly IntendedDifference[] = [
  ...CLIENT_CHANGES_A_FIELD,
  ...CANCEL_DELETES_CHECKPOINT,
  ...ROUTE_DELETES_CHECKPOINT,
  ...ROUTES_REMOVE_MACHINES,
  ...ONE_DATA_CENTRE,
  ...DRAIN_OUTLASTS_EUREKA,
  ...EUREKA_ENDS_ITS_OVERRIDE,
  ...EXPLAIN_FINDS_THE_CANCEL,
  ...EXPLAIN_IS_REWORDED,
  ...ERRORS_ARE_REWORDED,
  ...WEIGHT_IN_METADATA,
]
