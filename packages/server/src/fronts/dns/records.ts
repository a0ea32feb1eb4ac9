/**
 * Encoded records, and the records of one name.
 *
 * @module
 */

import { isIP } from 'node:net'
import { encode, type Answer } from 'dns-packet'
import ipaddr from 'ipaddr.js'
import { holderOf, type MemoryHolder, type Random } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type { ShownInstance } from '../../operations/index.ts'

const CACHE_MAX_BYTES = 32 * 1_024 * 1_024
const ENTRY_BYTES = 1_024
/** The estimated size of a record, including its objects. */
const RECORD_BYTES = 256

export interface CachedRecords {
  readonly revision: number
  /** Undefined if the name does not exist. */
  readonly records: RecordSet | undefined
  /** Until this time, queries get these records even if their source has changed. */
  readonly keptUntilMs?: number | undefined
  /**
   * The instances with loopback addresses. If there are any, the records depend on the caller and
   * are kept in other cache entries.
   */
  readonly local?: readonly ShownInstance[]
}

export type RecordCache = LRUCache<string, CachedRecords>

/** The node's memory budget, which counts the caches and shrinks them when memory is short. */
export interface CacheMemory {
  add(part: 'cachedAnswers', holder: MemoryHolder): void
}

export const TYPES = {
  a: 1,
  ns: 2,
  cname: 5,
  soa: 6,
  ptr: 12,
  aaaa: 28,
  srv: 33,
  ixfr: 251,
  axfr: 252,
  any: 255,
} as const

/** The offset of the target in the bytes of an SRV record. */
export const SRV_TARGET_AT = 16
/** The offset of a record's bytes in an encoded message: after the header and the root name. */
const RECORD_AT = 13
const HOST_NAME = /^(?=.{1,253}$)[\w-]{1,63}(\.[\w-]{1,63})*$/

export interface EncodedRecord {
  /** The record without its name. */
  readonly bytes: Buffer
  /** For an SRV record: the address record of its target. Equal targets share one buffer. */
  readonly glue?: Buffer | undefined
  /** The host name of a CNAME, or of an SRV record whose target is not an IP address. */
  readonly hostName?: string
}

/** Groups of records, the preferred one first. The order within a group has no meaning. */
export type Tiers = readonly EncodedRecord[][]

/** The records of a name that exists. */
export interface RecordSet {
  readonly a?: Tiers | undefined
  readonly aaaa?: Tiers | undefined
  /** The host names of a service without any IP address. */
  readonly cname?: Tiers | undefined
  readonly srv?: Tiers | undefined
  /** Whether an SRV record has a `hostName`. */
  readonly hasHostNames?: boolean | undefined
  /** Whether the address records omit one of the nearest instances, which has only host names. */
  readonly omitsHostNames?: boolean | undefined
}

/** A name without records, such as one that only has names below it. */
export const NO_RECORDS: RecordSet = {}

export interface DnsHost {
  readonly type: 'a' | 'aaaa' | 'cname'
  /** Normalized, so that equal hosts have equal texts. */
  readonly text: string
}

/**
 * Parses a host. Returns undefined if DNS cannot express it, for example an address with an
 * interface.
 */
export function parseHost(given: string): DnsHost | undefined {
  const text = given.replace(/^\[|\]$|\.$/g, '').toLowerCase()
  // Return the address, since no resolver asks another server for `localhost`.
  if (text === 'localhost') return { type: 'a', text: '127.0.0.1' }
  if (isIP(text) === 0) return HOST_NAME.test(text) ? { type: 'cname', text } : undefined
  if (text.includes('%')) return undefined
  const ip = ipaddr.process(text)
  if (ip.range() === 'unspecified') return undefined
  return { type: ip.kind() === 'ipv4' ? 'a' : 'aaaa', text: ip.toString() }
}

/** The target of an SRV record: the host name, or `HEX.addr.DOMAIN`. */
export function targetOf({ type, text }: DnsHost, domain: string): string {
  if (type === 'cname') return text
  return `${Buffer.from(ipaddr.parse(text).toByteArray()).toString('hex')}.addr.${domain}`
}

/** Returns the address that the first label of a `HEX.addr.DOMAIN` name encodes. */
export function hostOfHex(label: string): DnsHost | undefined {
  if (!/^([\da-f]{8}|[\da-f]{32})$/.test(label)) return undefined
  return parseHost(ipaddr.fromByteArray([...Buffer.from(label, 'hex')]).toString())
}

export function hostRecord({ type, text }: DnsHost, ttl: number): EncodedRecord {
  const name = ({ a: 'A', aaaa: 'AAAA', cname: 'CNAME' } as const)[type]
  const record = encodeRecord({ name: '.', type: name, ttl, data: text })
  return type === 'cname' ? { ...record, hostName: text } : record
}

/** The address records of hosts, each address once. */
export function addressRecords(hosts: readonly DnsHost[], ttl: number): RecordSet {
  const distinct = [...new Map(hosts.map((host) => [host.text, host])).values()]
  const of = (type: DnsHost['type']): Tiers | undefined =>
    tiersOf([distinct.filter((host) => host.type === type).map((host) => hostRecord(host, ttl))])
  return { a: of('a'), aaaa: of('aaaa') }
}

/** Omits empty groups. Returns undefined if there is no record. */
export function tiersOf(groups: Tiers): Tiers | undefined {
  const filled = groups.filter((group) => group.length > 0)
  return filled.length > 0 ? filled : undefined
}

function countOf({ a, aaaa, cname, srv }: RecordSet = NO_RECORDS): number {
  return [a, aaaa, cname, srv]
    .flatMap((tiers) => tiers ?? [])
    .reduce((sum, tier) => sum + tier.length, 0)
}

/** One step of a shuffle in place: moves a random record from `at` or later to `at`, and returns it. */
export function draw(tier: EncodedRecord[], at: number, random: Random): EncodedRecord {
  const drawn = at + Math.floor(random() * (tier.length - at))
  const record = tier[drawn] as EncodedRecord
  tier[drawn] = tier[at] as EncodedRecord
  tier[at] = record
  return record
}

/** Returns at most `count` records: the preferred groups whole, and a random part of the next one. */
export function subsetOf(tiers: Tiers, count: number, random: Random): Tiers {
  const subset: EncodedRecord[][] = []
  let left = count
  for (const tier of tiers) {
    if (left === 0) break
    const isWhole = tier.length <= left
    subset.push(isWhole ? tier : Array.from({ length: left }, (_, at) => draw(tier, at, random)))
    left = isWhole ? left - tier.length : 0
  }
  return subset
}

/** Encodes a record without its name, which must be given as `.`. */
export function encodeRecord(record: Answer): EncodedRecord {
  return { bytes: encode({ answers: [record] }).subarray(RECORD_AT) }
}

/** Creates a cache of records, each encoded for one revision of its source. */
export function createRecordCache(memory: CacheMemory | undefined): RecordCache {
  const cache: RecordCache = new LRUCache({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ records, local = [] }, id) =>
      ENTRY_BYTES + id.length + RECORD_BYTES * (countOf(records) + local.length),
  })
  const release = (bytes: number): void => {
    const keptBytes = Math.max(0, cache.calculatedSize - bytes)
    while (cache.calculatedSize > keptBytes) cache.pop()
  }
  memory?.add(
    'cachedAnswers',
    holderOf(() => cache.calculatedSize, release),
  )
  return cache
}
