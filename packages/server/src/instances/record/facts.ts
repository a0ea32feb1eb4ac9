/**
 * The facts that a client registers about its instance. `FACTS` declares each fact once; the type
 * `Facts` is derived from the declarations.
 *
 * Files and messages carry the facts in the order of `FACTS`, so a new one comes last.
 * `docs/internals/recipes.md` lists the other files that it needs.
 *
 * @module
 */

import { INSTANCE_STATUSES, invalidArgument, LIMITS, type InstanceStatus } from '@rollcall/protocol'
import { checkLimit } from '@rollcall/protocol/errors'
import { isClientValues } from './edits.ts'
import { isOverlay } from './overlay.ts'
import { isPersistence, isSamePersistence, type Persistence } from './persistence.ts'
import { isSameRegistrant } from './registrant.ts'

interface Fact<T> {
  /** The default when the client, a file or another node omits the value. */
  readonly absent: T
  /** Throws `limit_exceeded` or `invalid_argument` for a value that clients may not set. */
  readonly check: (value: T) => void
  /**
   * Checks the type of a value from a file or from another node.
   * Ignores most limits: a release that lowers one must still read older files.
   */
  readonly isValid: (value: unknown) => boolean
  readonly isEqual: (left: T, right: T) => boolean
}

type Metadata = Readonly<Record<string, string>>

/** The maximum number of UTF-8 bytes for one unit of a string's `length`. */
const CHARACTER_MAX_BYTES = 3

export const FACTS = {
  hostname: text('hostname characters', LIMITS.hostnameMaxLength),
  addresses: texts(
    { what: 'addresses', max: LIMITS.addressesMax },
    { what: 'address characters', max: LIMITS.addressMaxLength },
  ),
  version: text('version characters', LIMITS.versionMaxLength),
  weight: fact<number>({
    absent: 1,
    isValid: (value) => Number.isFinite(value) && (value as number) >= 0,
  }),
  tags: texts(
    { what: 'tags', max: LIMITS.tagsMax },
    { what: 'tag characters', max: LIMITS.tagMaxLength },
    { what: 'characters of all tags', max: LIMITS.allTagsMaxLength },
  ),
  metadata: fact<Metadata>({
    absent: Object.freeze({}),
    check: checkMetadata,
    isValid: isMetadata,
    isEqual: isSameMetadata,
  }),
  status: fact<InstanceStatus>({
    absent: 'up',
    isValid: (value) => INSTANCE_STATUSES.some((status) => status === value),
  }),
  ttlMs: fact<number>({ absent: LIMITS.ttlDefaultMs, check: checkTtl, isValid: isTtl }),
  statusReason: text('status reason characters', LIMITS.statusReasonMaxLength),
  persistence: fact<Persistence | null>({
    absent: null,
    isValid: isPersistence,
    isEqual: isSamePersistence,
  }),
  /**
   * The fields of another protocol that have no fact of their own, stored as the protocol name
   * followed by JSON.
   */
  foreign: text('characters of other fields', LIMITS.foreignMaxLength),
  registrant: fact<string>({ absent: '', isValid: isText, isEqual: isSameRegistrant }),
  /**
   * For an instance that lives as long as a connection: a non-zero checksum of the weight and the
   * metadata that its client sent. A patch does not change the checksum. 0 for other instances.
   */
  connection: fact<number>({ absent: 0, isValid: Number.isSafeInteger }),
  /** What the last overlay has changed in the metadata. See `withOverlay`. */
  overlay: fact<string>({ absent: '', isValid: isOverlay }),
  /** What the client has registered for the fields that an operator has set. See `withEditsOf`. */
  clientValues: fact<string>({ absent: '', isValid: isClientValues }),
}

export type Facts = {
  readonly [K in keyof typeof FACTS]: (typeof FACTS)[K] extends Fact<infer T> ? T : never
}

export type FactName = keyof Facts

/** The names of the facts in declaration order, which is also their order in files and messages. */
export const FACT_NAMES = Object.freeze(Object.keys(FACTS) as FactName[])

/** Facts of a request. Omitted facts get their defaults. */
export type FactsRequest = {
  readonly [K in FactName]?: Facts[K] | undefined
} & Pick<Facts, 'addresses'>

/** Completes and checks facts. Throws `limit_exceeded`, or `invalid_argument` for a ttl out of bounds. */
export function completeFacts(
  request: FactsRequest,
  defaultTtlMs: number,
  registrant: string | undefined = request.registrant,
): Facts {
  // A loop over the names is several times slower.
  return {
    hostname: complete(FACTS.hostname, request.hostname),
    addresses: complete(FACTS.addresses, request.addresses),
    version: complete(FACTS.version, request.version),
    weight: complete(FACTS.weight, request.weight),
    tags: complete(FACTS.tags, request.tags),
    metadata: complete(FACTS.metadata, request.metadata),
    status: complete(FACTS.status, request.status),
    ttlMs: complete(FACTS.ttlMs, request.ttlMs ?? defaultTtlMs),
    statusReason: complete(FACTS.statusReason, request.statusReason),
    persistence: complete(FACTS.persistence, request.persistence),
    foreign: complete(FACTS.foreign, request.foreign),
    registrant: complete(FACTS.registrant, registrant),
    connection: complete(FACTS.connection, request.connection),
    overlay: complete(FACTS.overlay, request.overlay),
    clientValues: complete(FACTS.clientValues, request.clientValues),
  }
}

function complete<T>({ absent, check, isEqual }: Fact<T>, given: T | undefined): T {
  const value = given ?? absent
  if (value === absent) return absent
  check(value)
  // Shares the default object, which saves memory with a million instances.
  return isEqual(value, absent) ? absent : value
}

export function isSameFacts(left: Facts, right: Facts): boolean {
  for (const name of FACT_NAMES) {
    const one = left[name]
    const other = right[name]
    if (one !== other && !declarationOf(name).isEqual(one, other)) return false
  }
  return true
}

/** Checks the types of all facts. A start calls it for every instance, and a loop over the names is slower. */
export function areFacts(facts: Readonly<Record<FactName, unknown>>): boolean {
  return (
    FACTS.hostname.isValid(facts.hostname) &&
    FACTS.addresses.isValid(facts.addresses) &&
    FACTS.version.isValid(facts.version) &&
    FACTS.weight.isValid(facts.weight) &&
    FACTS.tags.isValid(facts.tags) &&
    FACTS.metadata.isValid(facts.metadata) &&
    FACTS.status.isValid(facts.status) &&
    FACTS.ttlMs.isValid(facts.ttlMs) &&
    FACTS.statusReason.isValid(facts.statusReason) &&
    FACTS.persistence.isValid(facts.persistence) &&
    FACTS.foreign.isValid(facts.foreign) &&
    FACTS.registrant.isValid(facts.registrant) &&
    FACTS.connection.isValid(facts.connection) &&
    FACTS.overlay.isValid(facts.overlay) &&
    FACTS.clientValues.isValid(facts.clientValues)
  )
}

/** Throws `limit_exceeded` when the metadata is too large. */
export function checkMetadata(metadata: Metadata): void {
  const keys = Object.keys(metadata)
  checkLimit('metadata pairs', LIMITS.metadataMaxPairs, keys.length)
  let length = 0
  for (const key of keys) length += key.length + (metadata[key]?.length ?? 0)
  if (length * CHARACTER_MAX_BYTES <= LIMITS.metadataMaxBytes) return
  let bytes = 0
  for (const text of Object.entries(metadata).flat()) bytes += Buffer.byteLength(text)
  checkLimit('metadata bytes', LIMITS.metadataMaxBytes, bytes)
}

/** Returns a declaration without the type of its value, for code that handles all facts. */
function declarationOf(name: FactName): Fact<unknown> {
  return FACTS[name] as Fact<unknown>
}

function fact<T>(parts: Pick<Fact<T>, 'absent' | 'isValid'> & Partial<Fact<T>>): Fact<T> {
  return { check: () => {}, isEqual: (left, right) => left === right, ...parts }
}

function text(what: string, max: number): Fact<string> {
  return fact<string>({
    absent: '',
    check: ({ length }) => {
      checkLimit(what, max, length)
    },
    isValid: isText,
  })
}

interface Limit {
  /** The name of the limit in the reference of errors. */
  readonly what: string
  readonly max: number
}

function texts(list: Limit, item: Limit, all?: Limit): Fact<readonly string[]> {
  return fact<readonly string[]>({
    // Not frozen: on Node.js 26, `JSON.stringify` takes twice as long for a record with a frozen array.
    absent: [],
    check: (values) => {
      checkLimit(list.what, list.max, values.length)
      for (const { length } of values) checkLimit(item.what, item.max, length)
      if (all) checkLimit(all.what, all.max, values.join('').length)
    },
    isValid: (values) => Array.isArray(values) && values.every(isText),
    isEqual: (left, right) =>
      left.length === right.length && left.every((value, at) => value === right[at]),
  })
}

function checkTtl(ttlMs: number): void {
  if (isTtl(ttlMs)) return
  const message = `ttlMs must be between ${LIMITS.ttlMinMs} and ${LIMITS.ttlMaxMs}; it is ${ttlMs}.`
  throw invalidArgument(message, { field: 'ttlMs' })
}

/** Also applies to files and messages, since the timing wheel cannot hold longer deadlines. */
function isTtl(value: unknown): boolean {
  return typeof value === 'number' && value >= LIMITS.ttlMinMs && value <= LIMITS.ttlMaxMs
}

function isSameMetadata(left: Metadata, right: Metadata): boolean {
  const keys = Object.keys(left)
  return (
    keys.length === Object.keys(right).length &&
    keys.every((key) => Object.hasOwn(right, key) && left[key] === right[key])
  )
}

function isMetadata(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  for (const key in value) if (!isText((value as Metadata)[key])) return false
  return true
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}
