/**
 * Chooses the usable instances of a service as `pick()` does, and encodes their records.
 *
 * @module
 */

import { foldedEnds } from '@rollcall/protocol'
import {
  effectiveStatus,
  placesOf,
  secondFamilyOf,
  type ShownInstance,
} from '../../operations/index.ts'
import type { EncodedEndpoint, EndpointOf } from './endpoints.ts'
import { fold, meantBy } from './names.ts'
import {
  NO_RECORDS,
  tiersOf,
  type EncodedRecord,
  type Host,
  type RecordSet,
  type Tiers,
} from './records.ts'

/** Other zones get the same priority while a smaller share of the nearest instances is usable. */
const SPILL_BELOW = 0.5
/** HAProxy divides the weight of an SRV record by this number. */
const WEIGHT_STEP = 256
const UINT16_MAX = 0xff_ff
/** More records fit into no message. */
const RECORDS_MAX = 4_096

/** Instances match, but none is usable. The name then does not exist, as in Consul. */
export const UNUSABLE: RecordSet = {}

export interface Selection {
  /** A tag, or else a scheme. */
  readonly selector: string | undefined
  readonly zone: string | undefined
  readonly ownZone: string
  readonly domain: string
  readonly endpointOf: EndpointOf
  /** The addresses of an instance that are of use to the caller. */
  readonly offered: (instance: ShownInstance) => readonly string[]
}

interface Member {
  readonly instance: ShownInstance
  readonly endpoints: readonly EncodedEndpoint[]
  /** 0 in the zone of the node, 1 in another zone at its site, 2 at another site. */
  readonly distance: number
}

/** Returns undefined if no instance matches. */
export function serviceRecords(
  instances: Iterable<ShownInstance>,
  selection: Selection,
): RecordSet | undefined {
  const { selector, zone } = selection
  const all = [...instances]
  const inZone = instancesIn(zone, all)
  const tag = selector === undefined ? undefined : meantBy(selector, tagsOf(all))
  const scheme = selector === undefined ? undefined : fold(selector)
  const members = inZone.flatMap((one) => memberOf(one, { tag, scheme }, selection) ?? [])
  const records = recordsOf(members, selection)
  if (records.a ?? records.aaaa ?? records.cname) return records
  if (scheme && tagsOf(inZone).some((one) => foldedEnds(one).includes(scheme))) return NO_RECORDS
  return members.length > 0 ? UNUSABLE : undefined
}

function tagsOf(instances: readonly ShownInstance[]): string[] {
  return instances.flatMap(({ record }) => record.content.tags)
}

function instancesIn(asked: string | undefined, all: ShownInstance[]): ShownInstance[] {
  if (asked === undefined) return all
  const zone = meantBy(
    asked,
    all.map((one) => one.zone),
  )
  return all.filter((one) => one.zone.toLowerCase() === zone)
}

/** Without a `scheme`, every instance is a member with all its addresses. */
function memberOf(
  instance: ShownInstance,
  { tag, scheme }: Readonly<Record<'tag' | 'scheme', string | undefined>>,
  { ownZone, offered, endpointOf }: Selection,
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
  const atSite = instance.zone === ownZone ? 0 : 1
  return { instance, endpoints, distance: instance.homeZone ? 2 : atSite }
}

function recordsOf(members: readonly Member[], selection: Selection): RecordSet {
  const reachable = members.filter(({ endpoints }) => endpoints.length > 0)
  const usable = usableOf(reachable).sort((a, b) => a.distance - b.distance)
  const nearest = usable[0]?.distance
  const countNearest = (among: readonly Member[]): number =>
    among.filter(({ distance }) => distance === nearest).length
  const spills = countNearest(usable) < SPILL_BELOW * countNearest(reachable)
  const tiers = [0, 1, 2]
    .map((own) => usable.filter(({ distance }) => distance === own).slice(0, RECORDS_MAX))
    .filter((tier) => tier.length > 0)
  const hosts = new Map<string, EncodedRecord>()
  const ofType = (type: Host['type']): Tiers | undefined =>
    tiersOf(tiers.map((tier) => newHosts(tier, type, hosts)))
  const [a, aaaa] = [ofType('a'), ofType('aaaa')]
  const cname = (a ?? aaaa) ? undefined : ofType('cname')
  // With one priority, an answer that is too small for all instances is drawn from all zones.
  const byPriority = spills ? [tiers.flat()] : tiers
  const srv = tiersOf(srvRecords(byPriority, { domain: selection.domain, hosts }))
  const hasHostNames = srv?.some((tier) => tier.some(({ hostName }) => hostName !== undefined))
  return { a, aaaa, cname, srv, hasHostNames }
}

function usableOf(members: readonly Member[]): Member[] {
  const up = members.filter(({ instance }) => effectiveStatus(instance.record) === 'up')
  const heard = preferred(up, ({ homeZone }) => homeZone?.state !== 'unreachable')
  const renewed = preferred(heard, ({ heldSinceMs }) => heldSinceMs === 0)
  return preferred(renewed, ({ record }) => record.content.weight > 0)
}

/** Returns the members that fulfil the condition, or all if none does. */
function preferred(members: Member[], condition: (instance: ShownInstance) => boolean): Member[] {
  const fulfilling = members.filter(({ instance }) => condition(instance))
  return fulfilling.length > 0 ? fulfilling : members
}

/** The record of each host that is already in a list. */
type Hosts = Map<string, EncodedRecord>

function newHosts(tier: readonly Member[], type: Host['type'], hosts: Hosts): EncodedRecord[] {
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

/** One record for each instance, since its further addresses may speak other protocols. */
function srvRecords(
  tiers: readonly Member[][],
  { hosts, domain }: { hosts: Hosts; domain: string },
): Tiers {
  const weightOf = ({ instance }: Member): number => Math.max(1, instance.record.content.weight)
  const heaviest = Math.max(1, ...tiers.map((tier) => Math.max(...tier.map(weightOf))))
  const step = Math.min(WEIGHT_STEP, UINT16_MAX / heaviest)
  const places = new Set<string>()
  return tiers.map((tier, at) => {
    const records: EncodedRecord[] = []
    for (const member of tier) {
      const [endpoint] = member.endpoints
      if (endpoint?.port === undefined || places.has(endpoint.place)) continue
      places.add(endpoint.place)
      const weight = Math.max(1, Math.round(weightOf(member) * step))
      const bytes = endpoint.srvBytes({ priority: at + 1, weight, domain })
      const { type, text } = endpoint.host
      records.push(
        type === 'cname' ? { bytes, hostName: text } : { bytes, glue: hosts.get(text)?.bytes },
      )
    }
    return records
  })
}
