/**
 * Encodes the parts of a record as arrays, for files and for messages between nodes.
 *
 * Readers of the first release accept exactly 14 fields of content, or 16 if an operator has
 * patched it. Later facts follow these 16. A writer omits them when the reader may be of the first
 * release. This reader keeps facts that it does not know.
 *
 * @module
 */

import { FACT_NAMES, FACTS, type FactName, type Facts } from './facts.ts'
import type { OriginWriter } from './origins.ts'
import type { PartReader } from './part-reader.ts'
import {
  contentOf,
  isPatched,
  NO_FACTS,
  type Content,
  type InstanceRecord,
  type Life,
  type Override,
} from './record.ts'
import { LAST_WALL_MS } from './record-check.ts'
import { CLIENT, type Origin, type Stamp } from './stamp.ts'

/** The context for reading the parts of one line or message. */
export interface RecordSource {
  readonly reader: PartReader
  readonly origins: readonly Origin[]
  /** For content without later facts. */
  readonly registrant?: string
}

/** Stamps and times before the facts. */
const FIRST_FACT_AT = 6
const FIRST_RELEASE_FACTS = FACT_NAMES.slice(0, 8)
const LATER_FACTS = FACT_NAMES.slice(FIRST_RELEASE_FACTS.length)
const CONTENT_FIELDS = FIRST_FACT_AT + FIRST_RELEASE_FACTS.length
const PATCHED_FIELDS = CONTENT_FIELDS + 2
const LATER_FACTS_MAX = 64

const LIVE_FIELDS = 5
const LIFE_FIELDS = 7
const CANCELLED = 1
const EVICTED = 2

/** The fields of a life that has not ended. */
export function liveParts(life: Life, origins: OriginWriter): unknown[] {
  const { lifetime, lifeVersion, home } = life
  return [
    lifetime.at,
    origins.origin(lifetime.by),
    lifeVersion.at,
    origins.origin(lifeVersion.by),
    origins.origin(home),
  ]
}

/** The fields of any life: the fields of a live one, then how and when it ended. */
export function lifeParts(life: Life, origins: OriginWriter): unknown[] {
  const flags = (life.cancelled ? CANCELLED : 0) + (life.evicted ? EVICTED : 0)
  const parts = liveParts(life, origins)
  parts.push(flags, life.tombAtMs)
  return parts
}

/** The fields that every release can read. */
export function contentParts(content: Content, origins: OriginWriter): unknown[] {
  const parts = firstParts(content, origins)
  if (isPatched(content)) addClientVersion(parts, content, origins)
  return parts
}

/** Includes the facts that were added after the first release. */
export function wholeContentParts(content: Content, origins: OriginWriter): unknown[] {
  const later = laterFactsOf(content)
  if (later.length === 0) return contentParts(content, origins)
  const parts = firstParts(content, origins)
  addClientVersion(parts, content, origins)
  parts.push(...later)
  return parts
}

/** The facts that a reader of the first release does not know, in their order, without absent ones at the end. */
export function laterFactsOf(content: Content): readonly unknown[] {
  const facts = LATER_FACTS.map((name) => content[name])
  if (content.unknownFacts.length > 0) return [...facts, ...content.unknownFacts]
  const last = LATER_FACTS.findLastIndex((name) => content[name] !== FACTS[name].absent)
  return facts.slice(0, last + 1)
}

/** The inverse of `laterFactsOf`: returns the content with these facts. */
export function withLaterFacts(content: Content, facts: readonly unknown[]): Content {
  const unknownFacts =
    facts.length > LATER_FACTS.length ? facts.slice(LATER_FACTS.length) : NO_FACTS
  return contentOf({ ...content, ...knownLaterFacts(facts) }, { ...content, unknownFacts })
}

/** True when content has facts that the first release does not know, other than `except`. */
export function hasLaterFacts(content: Content, except?: FactName): boolean {
  return (
    content.unknownFacts.length > 0 ||
    LATER_FACTS.some((name) => name !== except && content[name] !== FACTS[name].absent)
  )
}

export function overrideParts({ over, value }: Override, origins: OriginWriter): unknown[] {
  return [over.at, origins.origin(over.by), value]
}

/**
 * Reads life, content and override; an omitted part is null or 0. Does not check the values of
 * facts, which `RecordCheck` does.
 */
export function readRecord(parts: readonly unknown[], source: RecordSource): InstanceRecord {
  const [life, content, override] = parts
  return {
    life: isOmitted(life) ? null : readLife(life, source),
    content: isOmitted(content) ? null : readContent(content, source),
    override: isOmitted(override) ? null : readOverride(override, source),
  }
}

function firstParts(content: Content, origins: OriginWriter): unknown[] {
  const { lifetime, contentVersion, registeredAtMs, upSinceMs } = content
  const parts: unknown[] = [
    lifetime.at,
    origins.origin(lifetime.by),
    contentVersion.at,
    origins.origin(contentVersion.by),
    registeredAtMs,
    upSinceMs,
  ]
  for (const name of FIRST_RELEASE_FACTS) parts.push(content[name])
  return parts
}

function addClientVersion(
  parts: unknown[],
  { clientVersion }: Content,
  origins: OriginWriter,
): void {
  parts.push(clientVersion.at, origins.origin(clientVersion.by))
}

function isOmitted(part: unknown): boolean {
  return part === null || part === 0
}

function readLife(part: unknown, source: RecordSource): Life {
  const { reader } = source
  const fields = reader.fields(part, LIVE_FIELDS, LIFE_FIELDS)
  const flags = reader.count(fields[5] ?? 0, CANCELLED + EVICTED)
  const tombAtMs = reader.count(fields[6] ?? 0, LAST_WALL_MS)
  // Only an ended life has an end time.
  if (flags === 0 && tombAtMs !== 0) reader.refuse()
  return {
    lifetime: readStamp(fields, 0, source),
    cancelled: (flags & CANCELLED) !== 0,
    lifeVersion: readStamp(fields, 2, source),
    evicted: (flags & EVICTED) !== 0,
    home: readOrigin(fields[4], source),
    tombAtMs,
  }
}

function readContent(part: unknown, source: RecordSource): Content {
  const fieldsMax = PATCHED_FIELDS + LATER_FACTS_MAX
  const fields = source.reader.fields(part, CONTENT_FIELDS, fieldsMax)
  const contentVersion = readStamp(fields, 2, source)
  const hasClientVersion = fields.length > CONTENT_FIELDS
  const content = contentOf(firstFactsOf(fields, source.registrant), {
    lifetime: readStamp(fields, 0, source),
    contentVersion,
    clientVersion: hasClientVersion ? readStamp(fields, CONTENT_FIELDS, source) : contentVersion,
    registeredAtMs: fields[4] as number,
    upSinceMs: fields[5] as number,
    unknownFacts: NO_FACTS,
  })
  return fields.length > PATCHED_FIELDS
    ? withLaterFacts(content, fields.slice(PATCHED_FIELDS))
    : content
}

function firstFactsOf(fields: readonly unknown[], registrant = ''): Facts {
  const facts: Partial<Record<FactName, unknown>> = knownLaterFacts([])
  for (const [at, name] of FIRST_RELEASE_FACTS.entries()) facts[name] = fields[FIRST_FACT_AT + at]
  facts.registrant = registrant
  return facts as Facts
}

/** Returns the facts in `later` that this release knows, with defaults for missing facts. */
function knownLaterFacts(later: readonly unknown[]): Partial<Facts> {
  const facts: Partial<Record<FactName, unknown>> = {}
  for (const [at, name] of LATER_FACTS.entries()) facts[name] = later[at] ?? FACTS[name].absent
  return facts as Partial<Facts>
}

function readOverride(part: unknown, source: RecordSource): Override {
  const fields = source.reader.fields(part, 3)
  return { over: readStamp(fields, 0, source), value: fields[2] as Override['value'] }
}

/** A stamp takes two fields: its number and the index of its origin. */
function readStamp(fields: readonly unknown[], at: number, source: RecordSource): Stamp {
  return { at: source.reader.count(fields[at]), by: readOrigin(fields[at + 1], source) }
}

function readOrigin(index: unknown, { reader, origins }: RecordSource): Origin {
  const origin = origins[reader.count(index)]
  if (origin) return origin
  reader.refuse()
  return CLIENT
}
