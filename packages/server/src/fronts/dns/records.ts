/**
 * Encoded records, and the records of one name.
 *
 * @module
 */

import { isIP } from 'node:net'
import { encode, type Answer } from 'dns-packet'
import ipaddr from 'ipaddr.js'

export const TYPES = {
  a: 1,
  ns: 2,
  cname: 5,
  soa: 6,
  aaaa: 28,
  srv: 33,
  ixfr: 251,
  axfr: 252,
  any: 255,
} as const

/** The offset of the target in the bytes of an SRV record. */
export const SRV_TARGET_AT = 16
/** The header of a message, and the name of the root. */
const RECORD_AT = 13
const HOST_NAME = /^(?=.{1,253}$)[\w-]{1,63}(\.[\w-]{1,63})*$/

export interface EncodedRecord {
  /** The record without its name. */
  readonly bytes: Buffer
  /** Of an SRV record: the address record of its target. Equal targets share one buffer. */
  readonly glue?: Buffer | undefined
}

/** Groups of records, the preferred one first. The order within a group has no meaning. */
export type Tiers = readonly EncodedRecord[][]

/** The records of a name that exists. */
export type RecordSet = {
  readonly [Type in 'a' | 'aaaa' | 'cname' | 'srv']?: Tiers | undefined
}

/** A name without records, such as one that only has names below it. */
export const NO_RECORDS: RecordSet = {}

export interface Host {
  readonly type: 'a' | 'aaaa' | 'cname'
  /** Normalized, so that equal hosts have equal texts. */
  readonly text: string
}

/** Returns undefined for a host that DNS cannot express, such as an address with an interface. */
export function parseHost(given: string): Host | undefined {
  const text = given.replace(/^\[|\]$|\.$/g, '').toLowerCase()
  // No resolver asks another server for this name.
  if (text === 'localhost') return { type: 'a', text: '127.0.0.1' }
  if (isIP(text) === 0) return HOST_NAME.test(text) ? { type: 'cname', text } : undefined
  if (text.includes('%')) return undefined
  const ip = ipaddr.process(text)
  if (ip.range() === 'unspecified') return undefined
  return { type: ip.kind() === 'ipv4' ? 'a' : 'aaaa', text: ip.toString() }
}

/** The target of an SRV record: the host name, or `HEX.addr.DOMAIN`. */
export function targetOf({ type, text }: Host, domain: string): string {
  if (type === 'cname') return text
  return `${Buffer.from(ipaddr.parse(text).toByteArray()).toString('hex')}.addr.${domain}`
}

/** Returns the address in the first label of such a target. */
export function hostOfHex(label: string): Host | undefined {
  if (!/^([\da-f]{8}|[\da-f]{32})$/.test(label)) return undefined
  return parseHost(ipaddr.fromByteArray([...Buffer.from(label, 'hex')]).toString())
}

export function hostRecord({ type, text }: Host, ttl: number): EncodedRecord {
  const name = ({ a: 'A', aaaa: 'AAAA', cname: 'CNAME' } as const)[type]
  return encodeRecord({ name: '.', type: name, ttl, data: text })
}

/** The address records of hosts, each address once. */
export function addressRecords(hosts: readonly Host[], ttl: number): RecordSet {
  const distinct = [...new Map(hosts.map((host) => [host.text, host])).values()]
  const of = (type: Host['type']): Tiers | undefined =>
    tiersOf([distinct.filter((host) => host.type === type).map((host) => hostRecord(host, ttl))])
  return { a: of('a'), aaaa: of('aaaa') }
}

/** Omits empty groups. Returns undefined if there is no record. */
export function tiersOf(groups: Tiers): Tiers | undefined {
  const filled = groups.filter((group) => group.length > 0)
  return filled.length > 0 ? filled : undefined
}

export function countOf(set: RecordSet | undefined): number {
  return Object.values(set ?? {})
    .flatMap((tiers) => tiers ?? [])
    .reduce((sum, tier) => sum + tier.length, 0)
}

/** The name of the record must be `.`. */
export function encodeRecord(record: Answer): EncodedRecord {
  return { bytes: encode({ answers: [record] }).subarray(RECORD_AT) }
}
