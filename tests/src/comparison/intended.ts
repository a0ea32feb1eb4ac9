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

const SENTINEL_ACTIVITY_ROUTE: readonly IntendedDifference[] = [
  { place: 'status', old: 404, new: /^(?:200|4\d\d)$/ },
  { place: /^body\.(?:code|type|title)$/, old: /route.not.found/i, new: /instance.not.found/i },
  { place: 'body.detail', old: /There is no route/, new: /has no healthy machine/ },
].map((difference) => ({
  reason: 'The route for the current activity of Sentinel resources is new.',
  call: /\/sentinel\/apps\/\{app\}\/activity/,
  ...difference,
}))

const DISCOVERY_FIELD: IntendedDifference = {
  reason: 'The list of the valid fields of a registration has the new field `discovery`.',
  call: /PUT \/registry\/v1\/services\/\{service\}\/instances\/\{id\}/,
  place: /^body\.(?:detail|details\.reason)$/,
  old: /the valid fields are/,
  new: (old) => old.replace('removeAfterDownMs', '$&, discovery'),
}

const STRICT_SYNTAX: readonly IntendedDifference[] = [
  { place: 'status', old: 400, new: 204 },
  {
    place: /^body\.(?:detail|details\.reason)$/,
    old: /are: prefix/,
    new: /are: prefix, strict|one of 0, 1/,
  },
  { place: 'body.details.field', old: 'query', new: 'query.strict' },
  { place: 'body.details.unknown', old: 'strict', new: undefined },
].map((difference) => ({
  reason: 'The parameter `strict` of a syntax rule is new.',
  call: /PUT \/registry\/v1\/kv-syntax\S* \[(?:query (?:strict|unknown)=|an unknown strictness)/,
  ...difference,
}))

const SINGULAR_IN_TIMELINE: IntendedDifference = {
  reason: 'A sentence of the timeline uses the singular for one instance.',
  call: /\/timeline/,
  place: /^body\.sentences\[\d+\]$/,
  old: / 1 were up/,
  new: (old) => old.replace(' 1 were up', ' 1 was up'),
}

const CONSUL_TYPES: IntendedDifference = {
  reason:
    'Consul sends JSON and a health status without a charset, and APISIX parses no other JSON.',
  call: /consul| \/v1\/|^zones: write a key$|^keys and locks: (?:release|delete), [^>]*$/i,
  place: 'headers.content-type',
  old: /^"(?:application\/json|text\/plain); charset=utf-8"$/,
  new: (old) => old.replace('; charset=utf-8', ''),
}

const CONSUL_RAW_TYPE: IntendedDifference = {
  reason: 'Consul sends a raw value with a charset. Without it, some clients decode it as Latin-1.',
  call: /\/v1\/kv\/.*raw|> Consul raw key$/,
  place: 'headers.content-type',
  old: 'text/plain',
  new: 'text/plain; charset=utf-8',
}

const CONSUL_WEIGHT_IN_META: IntendedDifference = {
  reason:
    "Spring's balancer needs the weights of all instances, or a lowered weight raises the share.",
  call: /^(?:lifecycle: consul-|weights: Consul ).* > Consul health/,
  place: /^body\[\d\]\.Service\.Meta\.weight$/,
  old: undefined,
  new: /^"(?:2|3|10)"$/,
  triedWith: ['Spring Cloud Consul'],
}

const NUMBERS_FOR_APISIX: readonly IntendedDifference[] = [5, 10].map((weight) => ({
  reason: 'APISIX answers 503 for a service in which a weight is a string.',
  call: /^weights: APISIX/,
  place: /\.metadata\.weight$/,
  old: String(weight),
  new: weight,
  triedWith: ["APISIX's Eureka discovery"],
}))

const SITE_IN_MESSAGES: IntendedDifference = {
  reason: 'Messages call a linked site a site, as the manual does.',
  call: /./,
  place: /^body(?:\.detail|\.sentence)?$/,
  old: /other zone|linked zones/,
  new: (old) => old.replaceAll('zone', 'site'),
}

const CALLERS_SINCE_START: IntendedDifference = {
  reason: 'The caveat about a node that has started recently is reworded.',
  call: /./,
  place: /caveats\[\d+\]$/,
  old: /A node forgets its callers when it restarts/,
  new: /A node knows only the callers since its start/,
}

export const INTENDED: readonly IntendedDifference[] = [
  ...MACHINE_ROUTES,
  ...SENTINEL_ACTIVITY_ROUTE,
  DISCOVERY_FIELD,
  ...STRICT_SYNTAX,
  SINGULAR_IN_TIMELINE,
  CONSUL_TYPES,
  CONSUL_RAW_TYPE,
  CONSUL_WEIGHT_IN_META,
  ...NUMBERS_FOR_APISIX,
  SITE_IN_MESSAGES,
  CALLERS_SINCE_START,
]
