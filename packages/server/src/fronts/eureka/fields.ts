/**
 * The Eureka fields of an instance that the registry does not model. The same reader validates them
 * in a registration and in the stored `foreign` fact, so no answer has a type or a name that a Java
 * client rejects.
 *
 * @module
 */

import { invalidArgument, type RegistryError, unlessCode } from '@rollcall/protocol'
import { foreignFields } from '../../operations/index.ts'

export type Sent = Readonly<Record<string, unknown>>
export type Pairs = Readonly<Record<string, string>>

export interface Port {
  readonly $: number
  readonly '@enabled': 'true' | 'false'
}

/** The optional string fields, in the order in which Eureka sends them. */
export const TEXTS = [
  'appGroupName',
  'homePageUrl',
  'statusPageUrl',
  'healthCheckUrl',
  'secureHealthCheckUrl',
  'vipAddress',
  'secureVipAddress',
  'asgName',
] as const

/** The stored fields. Default values are omitted, since the fact is stored for each instance. */
export type EurekaFields = { readonly [Name in (typeof TEXTS)[number]]?: string | undefined } & {
  readonly instanceId?: string | undefined
  readonly ipAddr: string
  readonly sid?: string | undefined
  /** The registry has no `UNKNOWN` status, and stores `down` instead. */
  readonly status?: 'UNKNOWN' | undefined
  readonly port?: Port | undefined
  readonly securePort?: Port | undefined
  readonly countryId?: number | undefined
  readonly dataCenterInfo?: { readonly name: string; readonly metadata?: Pairs } | undefined
  readonly leaseInfo?: {
    readonly renewalIntervalInSecs: number | undefined
    readonly durationInSecs: number | undefined
  }
  readonly isCoordinatingDiscoveryServer?: true | undefined
  readonly lastDirtyTimestamp?: number | undefined
}

export const PORT: Port = { $: 7001, '@enabled': 'true' }
export const SECURE_PORT: Port = { $: 7002, '@enabled': 'false' }

const INT_MAX = 2 ** 31 - 1
const DIRTY_TIME = /^eureka \{"lastDirtyTimestamp":(\d+),/
const DIGITS = /^-?\d{1,19}$/

/**
 * Reads the fields of an instance, and drops unknown fields as Eureka does. Throws
 * `invalid_argument`.
 */
export function readFields(sent: Sent): EurekaFields {
  const lease = objectIn(sent, 'leaseInfo') ?? {}
  const sid = textIn(sent, 'sid')
  const countryId = intIn(sent, 'countryId')
  const fields: { -readonly [Name in keyof EurekaFields]: EurekaFields[Name] } = {
    // This field must come first, since `dirtyTimeIn` expects it at the start of the fact.
    lastDirtyTimestamp: timeIn(sent, 'lastDirtyTimestamp'),
    instanceId: textIn(sent, 'instanceId') || undefined,
    ipAddr: textIn(sent, 'ipAddr') ?? '',
    sid: sid === 'na' || sid === 'unknown' ? undefined : sid,
    status: sent['status'] === 'UNKNOWN' ? 'UNKNOWN' : undefined,
    port: portIn(sent, 'port', PORT),
    securePort: portIn(sent, 'securePort', SECURE_PORT),
    countryId: countryId === 1 ? undefined : countryId,
    dataCenterInfo: dataCenterIn(objectIn(sent, 'dataCenterInfo')),
    leaseInfo: {
      renewalIntervalInSecs: positive(intIn(lease, 'renewalIntervalInSecs')),
      durationInSecs: positive(intIn(lease, 'durationInSecs')),
    },
    isCoordinatingDiscoveryServer: isTrue(sent['isCoordinatingDiscoveryServer']) || undefined,
  }
  for (const name of TEXTS) fields[name] = textIn(sent, name)
  fields.appGroupName &&= fields.appGroupName.toUpperCase()
  return fields
}

/**
 * Decodes the fields in a `foreign` fact. Returns undefined for an instance of another protocol,
 * and for a fact that this release cannot read.
 */
export function storedFields(fact: string): EurekaFields | undefined {
  const stored = foreignFields('eureka', fact)
  return unlessCode('any', () => (stored?.['ipAddr'] ? readFields(stored) : undefined))
}

/**
 * Returns the `lastDirtyTimestamp` in a fact. Each heartbeat needs this field, so it is usually
 * read without parsing the fact.
 */
export function dirtyTimeIn(fact: string): number | undefined {
  const digits = DIRTY_TIME.exec(fact)?.[1]
  return digits === undefined ? storedFields(fact)?.lastDirtyTimestamp : Number(digits)
}

/** The id by which clients know an instance. */
export function idOf({ instanceId, dataCenterInfo }: EurekaFields, hostName: string): string {
  return instanceId ?? (dataCenterInfo?.metadata?.['instance-id'] || hostName)
}

export function textIn(sent: Sent, name: string): string | undefined {
  const value = sent[name] ?? undefined
  if (value === undefined || typeof value === 'string') return value
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  throw wrong(name, 'a string')
}

/** Reads a field that is an object. An empty XML element counts as an empty object. */
export function objectIn(sent: Sent, name: string): Sent | undefined {
  const value = sent[name] ?? undefined
  if (typeof value === 'string' && value.trim() === '') return {}
  if (value === undefined || (typeof value === 'object' && !Array.isArray(value))) {
    return value as Sent | undefined
  }
  throw wrong(name, 'an object')
}

/** Reads a map of strings. Omits `null` values and `@class`, which names the map's Java class. */
export function pairsOf(sent: Sent = {}): Pairs {
  const pairs: Record<string, string> = {}
  for (const key of Object.keys(sent)) {
    if (key === '__proto__') throw invalidArgument('A key of metadata cannot be "__proto__".')
    const value = textIn(sent, key)
    if (value !== undefined && key !== '@class') pairs[key] = value
  }
  return pairs
}

export function timeIn(sent: Sent, name: string): number | undefined {
  const value = integerIn(sent, name)
  // Some clients send nanoseconds. After rounding, the greatest values would no longer fit a Java
  // `long`.
  if (value === undefined || Math.abs(value) < 2 ** 63) return value
  throw wrong(name, 'a time in milliseconds')
}

function intIn(sent: Sent, name: string, field = name): number | undefined {
  const value = integerIn(sent, name, field)
  if (value === undefined || Math.abs(value) <= INT_MAX) return value
  throw wrong(field, `at most ${INT_MAX}`)
}

function integerIn(sent: Sent, name: string, field = name): number | undefined {
  const value = sent[name] ?? ''
  if (value === '') return undefined
  if (typeof value === 'number' && Number.isFinite(value)) return Math.trunc(value)
  if (typeof value === 'string' && DIGITS.test(value.trim())) return Number(value)
  throw wrong(field, 'a whole number')
}

function portIn(sent: Sent, name: string, usual: Port): Port | undefined {
  const value = sent[name]
  const parts = typeof value === 'object' ? (objectIn(sent, name) ?? {}) : { $: value }
  const number = intIn(parts, '$', name) ?? usual.$
  const enabled = isTrue(parts['@enabled'] ?? usual['@enabled']) ? 'true' : 'false'
  const isUsual = number === usual.$ && enabled === usual['@enabled']
  return isUsual ? undefined : { $: number, '@enabled': enabled }
}

/**
 * Reads `dataCenterInfo`. Its Java class is derived from the name, and Java clients reject a name
 * that they do not know.
 */
function dataCenterIn(sent: Sent | undefined): EurekaFields['dataCenterInfo'] {
  if (sent?.['name'] === 'Netflix') return { name: 'Netflix' }
  if (sent?.['name'] !== 'Amazon') return undefined
  return { name: 'Amazon', metadata: pairsOf(objectIn(sent, 'metadata')) }
}

function isTrue(value: unknown): boolean {
  return value === true || (typeof value === 'string' && value.toLowerCase() === 'true')
}

function positive(value: number | undefined): number | undefined {
  return value !== undefined && value > 0 ? value : undefined
}

function wrong(field: string, expected: string): RegistryError {
  return invalidArgument(`The field ${JSON.stringify(field)} must be ${expected}.`, { field })
}
