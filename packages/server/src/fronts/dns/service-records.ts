/**
 * Chooses the usable instances of a service as `pick()` does, and encodes their records.
 *
 * @module
 */

import { foldedEnds } from '@rollcall/protocol'
import { effectiveStatus, placesOf, type ShownInstance } from '../../operations/index.ts'
import type { Endpoint, EndpointOf } from './endpoints.ts'
import { fold } from './names.ts'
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
  /** A tag, or else a scheme. Folded. */
  readonly selector: string | undefined
  /** Folded. */
  readonly zone: string | undefined
  readonly ownZone: string
  readonly domain: string
  readonly endpointOf: EndpointOf
  /** The addresses of an instance that are of use to the caller. */
  readonly offered: (instance: ShownInstance) => readonly string[]
}

interface Member {
  readonly instance: ShownInstance
  readonly endpoints: readonly Endpoint[]
  /** 0 in the zone of the node, 1 in another zone at its site, 2 at another site. */
  readonly distance: number
}

/** Returns undefined if no instance matches. */
export function serviceRecords(
  instances: Iterable<ShownInstance>,
  selection: Selection,
): RecordSet | undefined {
  const { zone, selector } = selection
  const inZone = [...instances].filter((one) => zone === undefined || fold(one.zone) === zone)
  const members = inZone.map((one) => memberOf(one, selection)).filter((one) => one !== undefined)
  const records = recordsOf(members, selection)
  if (records.a ?? records.aaaa ?? records.cname) return records
  const isAbove = (tag: string): boolean => foldedEnds(tag).some((end) => end === selector)
  if (inZone.some(({ record }) => record.content.tags.some(isAbove))) return NO_RECORDS
  return members.length > 0 ? UNUSABLE : undefined
}

function memberOf(instance: ShownInstance, selection: Selection): Member | undefined {
  const { selector, ownZone, offered, endpointOf } = selection
  const { content } = instance.record
  const isWhole = selector === undefined || content.tags.some((tag) => fold(tag) === selector)
  const fits = (one: Endpoint | undefined): one is Endpoint =>
    one !== undefined && (isWhole || one.scheme === selector)
  if (!isWhole && !placesOf(content).map(endpointOf).some(fits)) return undefined
  const endpoints = placesOf(content, offered(instance)).map(endpointOf).filter(fits)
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
  return {
    a,
    aaaa,
    cname,
    srv: tiersOf(srvRecords(tiers, { domain: selection.domain, hosts, spills })),
  }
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
  { hosts, domain, spills }: { hosts: Hosts; domain: string; spills: boolean },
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
      const bytes = endpoint.srvBytes({ priority: spills ? 1 : at + 1, weight, domain })
      const { type, text } = endpoint.host
      records.push({ bytes, glue: type === 'cname' ? undefined : hosts.get(text)?.bytes })
    }
    return records
  })
}
