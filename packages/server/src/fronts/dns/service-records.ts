/**
 * Selects the instances of a service that match a query, and encodes the usable ones as records.
 *
 * @module
 */

import { foldedEnds, offeredWeightOf, offerOf, type OfferFacts } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import { secondFamilyOf } from '../../consul/index.ts'
import {
  exactWeightOf,
  placesOf,
  trafficFactsOf,
  type ShownInstance,
} from '../../operations/index.ts'
import type { EncodedEndpoint, EndpointOf } from './endpoints.ts'
import { fold, meantBy } from './names.ts'
import {
  NO_RECORDS,
  tiersOf,
  type EncodedRecord,
  type DnsHost,
  type RecordSet,
  type Tiers,
} from './records.ts'

/** HAProxy divides the weight of an SRV record by this number. */
const WEIGHT_STEP = 256
const UINT16_MAX = 0xff_ff
/** More records than this would not fit into any message. */
const RECORDS_MAX = 4_096

/** The result if instances match but none is usable. As in Consul, the name then does not exist. */
export const UNUSABLE: RecordSet = {}

export interface Selection {
  /** A tag, or else a scheme. */
  readonly selector: string | undefined
  readonly zone: string | undefined
  /**
   * The declared zone whose instances come first. If undefined, the instances of the node's site
   * come first.
   */
  readonly ownZone: string | undefined
  readonly domain: string
  readonly endpointOf: EndpointOf
  /** The addresses of an instance that are of use to the caller. */
  readonly offered: (instance: ShownInstance) => readonly string[]
}

interface Member extends OfferFacts {
  readonly endpoints: readonly EncodedEndpoint[]
}

/** Returns the records of the selected instances; undefined if no instance matches. */
export function* serviceRecords(
  all: readonly ShownInstance[],
  selection: Selection,
): Steps<RecordSet | undefined> {
  const { selector, zone } = selection
  const inZone = yield* instancesIn(zone, all)
  const tag = selector === undefined ? undefined : meantBy(selector, yield* distinct(all, tagsOf))
  const scheme = selector === undefined ? undefined : fold(selector)
  const members: Member[] = []
  for (const one of inZone) {
    const member = memberOf(one, { tag, scheme }, selection)
    if (member) members.push(member)
    yield 1
  }
  const records = yield* recordsOf(members, selection)
  if (records.a ?? records.aaaa ?? records.cname) return records
  if (scheme && (yield* distinct(inZone, tagsOf)).some((one) => foldedEnds(one).includes(scheme)))
    return NO_RECORDS
  return members.length > 0 ? UNUSABLE : undefined
}

function tagsOf({ record }: ShownInstance): readonly string[] {
  return record.content.tags
}

function* distinct(
  instances: readonly ShownInstance[],
  namesOf: (instance: ShownInstance) => readonly string[],
): Steps<string[]> {
  const names = new Set<string>()
  for (const one of instances) {
    for (const name of namesOf(one)) names.add(name)
    yield 1
  }
  return [...names]
}

function* filtered<T>(items: readonly T[], fits: (item: T, at: number) => boolean): Steps<T[]> {
  const found = items.filter(fits)
  yield items.length
  return found
}

function* instancesIn(
  asked: string | undefined,
  all: readonly ShownInstance[],
): Steps<readonly ShownInstance[]> {
  if (asked === undefined) return all
  const zone = meantBy(asked, yield* distinct(all, (one) => [one.zone]))
  return yield* filtered(all, (one) => one.zone.toLowerCase() === zone)
}

/**
 * Returns an instance with its matching endpoints; undefined if the instance does not match.
 * Without a `scheme`, every instance matches with all its addresses.
 */
function memberOf(
  instance: ShownInstance,
  { tag, scheme }: Readonly<Record<'tag' | 'scheme', string | undefined>>,
  { offered, endpointOf }: Selection,
): Member | undefined {
  const { content } = instance.record
  const isWhole = scheme === undefined || content.tags.some((one) => one.toLowerCase() === tag)
  const fits = (one: EncodedEndpoint | undefined): one is EncodedEndpoint =>
    one !== undefined && (isWhole || one.scheme === scheme)
  if (!isWhole && !placesOf(content).map(endpointOf).some(fits)) return undefined
  const places = placesOf(content, offered(instance))
  const [first] = places
  const second = secondFamilyOf(content)
  if (first && second !== undefined) places.push({ ...first, host: second })
  const endpoints = places.map(endpointOf).filter(fits)
  const { status, weight, heldSince, homeZone, unreachableSince } = trafficFactsOf(instance)
  const exactWeight = exactWeightOf(content)
  const { zone } = instance
  return { status, weight, exactWeight, heldSince, homeZone, unreachableSince, zone, endpoints }
}

function* recordsOf(members: readonly Member[], selection: Selection): Steps<RecordSet> {
  const reachable = yield* filtered(members, ({ endpoints }) => endpoints.length > 0)
  const { ownZone } = selection
  const offer = offerOf(reachable, { zone: ownZone })
  yield reachable.length
  // Address records have no priority, so the nearest instances come first even if most of them have
  // failed.
  const isNear = ({ homeZone, zone }: Member): boolean =>
    homeZone === undefined && (ownZone === undefined || zone === ownZone)
  const usable = offer.flat()
  const near = yield* filtered(usable, isNear)
  const far = yield* filtered(usable, (member) => !isNear(member))
  const tiers = [near, far].flatMap((tier) => (tier.length > 0 ? [tier.slice(0, RECORDS_MAX)] : []))
  const hosts = new Map<string, EncodedRecord>()
  const ofType = (type: DnsHost['type']): Tiers | undefined =>
    tiersOf(tiers.map((tier) => newHosts(tier, type, hosts)))
  const a = ofType('a')
  const aaaa = ofType('aaaa')
  const cname = (a ?? aaaa) ? undefined : ofType('cname')
  // If there is only one priority, an answer that is too small for all instances picks from all of
  // them.
  const byPriority = offer.length === 1 ? [tiers.flat()] : tiers
  const srv = tiersOf(yield* srvRecords(byPriority, { domain: selection.domain, hosts }))
  const hasHostNames = srv?.some((tier) => tier.some(({ hostName }) => hostName !== undefined))
  const omitsHostNames = !cname && tiers[0]?.some(hasOnlyHostNames)
  return { a, aaaa, cname, srv, hasHostNames, omitsHostNames }
}

function hasOnlyHostNames({ endpoints }: Member): boolean {
  return endpoints.every(({ host }) => host.type === 'cname')
}

/** The record of each host that is already in a list. */
type Hosts = Map<string, EncodedRecord>

function newHosts(tier: readonly Member[], type: DnsHost['type'], hosts: Hosts): EncodedRecord[] {
  const records: EncodedRecord[] = []
  for (const { endpoints } of tier) {
    for (const { host, record } of endpoints) {
      if (host.type !== type || hosts.has(host.text)) continue
      hosts.set(host.text, record)
      records.push(record)
    }
  }
  return records
}

/**
 * Returns one SRV record for each instance, for its first address only, since its other addresses
 * may use other protocols.
 */
function* srvRecords(
  tiers: readonly Member[][],
  { hosts, domain }: { hosts: Hosts; domain: string },
): Steps<Tiers> {
  const heaviest = Math.max(1, ...tiers.map((tier) => Math.max(...tier.map(offeredWeightOf))))
  const lightest = Math.min(1, ...tiers.map((tier) => Math.min(...tier.map(offeredWeightOf))))
  const step = Math.min(WEIGHT_STEP / lightest, UINT16_MAX / heaviest)
  const places = new Set<string>()
  const lists: EncodedRecord[][] = []
  for (const [at, tier] of tiers.entries()) {
    const records: EncodedRecord[] = []
    for (const member of tier) {
      yield 1
      const [endpoint] = member.endpoints
      if (endpoint?.port === undefined || places.has(endpoint.place)) continue
      places.add(endpoint.place)
      const weight = Math.max(1, Math.round(offeredWeightOf(member) * step))
      const bytes = endpoint.srvBytes({ priority: at + 1, weight, domain })
      const { type, text } = endpoint.host
      records.push(
        type === 'cname' ? { bytes, hostName: text } : { bytes, glue: hosts.get(text)?.bytes },
      )
    }
    lists.push(records)
  }
  return lists
}
