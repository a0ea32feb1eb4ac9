/**
 * Chooses the usable instances of a service as `pick()` does, and encodes their records.
 *
 * @module
 */

import { effectiveStatus, type ShownInstance } from '../../operations/index.ts'
import { endsOf, fold } from './names.ts'
import {
  encodeRecord,
  hostRecord,
  NO_RECORDS,
  parseHost,
  targetOf,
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
const ADDRESS = /^(?<scheme>[^:]+):\/\/(?<host>\[.*?\]|[^:]+):(?<port>\d+)/

/** Instances match, but none is usable. The name then does not exist, as in Consul. */
export const UNUSABLE: RecordSet = {}

export interface Selection {
  /** A tag, or else a scheme. Folded. */
  readonly selector: string | undefined
  /** Folded. */
  readonly zone: string | undefined
  readonly ownZone: string
  readonly domain: string
  readonly ttl: number
  /** The addresses of an instance that are of use to the caller. */
  readonly offered: (instance: ShownInstance) => readonly string[]
}

interface Endpoint {
  readonly scheme: string
  readonly host: Host
  readonly port: number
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
  const members = inZone.flatMap((instance) => memberOf(instance, selection) ?? [])
  const records = recordsOf(members, selection)
  if (records.srv) return records
  const isAbove = (tag: string): boolean => endsOf(tag).some((end) => end === selector)
  if (inZone.some(({ record }) => record.content.tags.some(isAbove))) return NO_RECORDS
  return members.length > 0 ? UNUSABLE : undefined
}

function memberOf(instance: ShownInstance, selection: Selection): Member | undefined {
  const { selector, ownZone, offered } = selection
  const { tags, addresses } = instance.record.content
  const isWhole = selector === undefined || tags.some((tag) => fold(tag) === selector)
  const fits = ({ scheme }: Endpoint): boolean => isWhole || scheme === selector
  if (!isWhole && !addresses.flatMap(endpointOf).some(fits)) return undefined
  const endpoints = offered(instance).flatMap(endpointOf).filter(fits)
  const atSite = instance.zone === ownZone ? 0 : 1
  return { instance, endpoints, distance: instance.homeZone ? 2 : atSite }
}

function endpointOf(address: string): Endpoint[] {
  const parts = ADDRESS.exec(address)?.groups ?? {}
  const host = parseHost(parts['host'] ?? '')
  const port = Number(parts['port'])
  return host && port <= UINT16_MAX ? [{ scheme: fold(parts['scheme'] ?? ''), host, port }] : []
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
    tiersOf(tiers.map((tier) => newHosts(tier, type, { hosts, ttl: selection.ttl })))
  const [a, aaaa] = [ofType('a'), ofType('aaaa')]
  const cname = (a ?? aaaa) ? undefined : ofType('cname')
  return { a, aaaa, cname, srv: tiersOf(srvRecords(tiers, { ...selection, hosts, spills })) }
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

interface Hosts {
  /** The record of each host that was encoded so far. */
  readonly hosts: Map<string, EncodedRecord>
  readonly ttl: number
}

function newHosts(tier: Member[], type: Host['type'], { hosts, ttl }: Hosts): EncodedRecord[] {
  return tier
    .flatMap(({ endpoints }) => endpoints)
    .flatMap(({ host }) => {
      if (host.type !== type || hosts.has(host.text)) return []
      const record = hostRecord(host, ttl)
      hosts.set(host.text, record)
      return record
    })
}

/** One record for each instance, since its further addresses may speak other protocols. */
function srvRecords(
  tiers: readonly Member[][],
  { hosts, ttl, domain, spills }: Hosts & { readonly domain: string; readonly spills: boolean },
): Tiers {
  const weightOf = ({ instance }: Member): number => Math.max(1, instance.record.content.weight)
  const heaviest = tiers.flat().reduce((most, member) => Math.max(most, weightOf(member)), 1)
  const step = Math.min(WEIGHT_STEP, UINT16_MAX / heaviest)
  const places = new Set<string>()
  return tiers.map((tier, at) =>
    tier.flatMap((member) => {
      const { host, port } = member.endpoints[0] as Endpoint
      if (places.has(`${host.text} ${port}`)) return []
      places.add(`${host.text} ${port}`)
      const weight = Math.max(1, Math.round(weightOf(member) * step))
      const data = { priority: spills ? 1 : at + 1, weight, port, target: targetOf(host, domain) }
      const glue = host.type === 'cname' ? undefined : hosts.get(host.text)?.bytes
      return { ...encodeRecord({ name: '.', type: 'SRV', ttl, data }), glue }
    }),
  )
}
