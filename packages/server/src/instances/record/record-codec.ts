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
  /** The registrant to use for content that has no later facts. */
  readonly registrant?: string
}

/** The index of the first fact. The fields before it are stamps and times. */
const FIRST_FACT_AT = 6
const FIRST_RELEASE_FACTS = FACT_NAMES.slice(0, 8)
const LATER_FACTS = FACT_NAMES.slice(FIRST_RELEASE_FACTS.length)
const ABSENT_LATER_FACTS: readonly unknown[] = LATER_FACTS.map((name) => FACTS[name].absent)
const CONTENT_FIELDS = FIRST_FACT_AT + FIRST_RELEASE_FACTS.length
const PATCHED_FIELDS = CONTENT_FIELDS + 2
const KNOWN_FIELDS = PATCHED_FIELDS + LATER_FACTS.length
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

/** Encodes content with only the fields that every release can read. */
export function contentParts(content: Content, origins: OriginWriter): unknown[] {
  const parts = firstParts(content, origins)
  if (isPatched(content)) addClientVersion(parts, content, origins)
  return parts
}

/** Encodes content including the facts that were added after the first release. */
export function wholeContentParts(content: Content, origins: OriginWriter): unknown[] {
  const later = laterFactsOf(content)
  if (later.length === 0) return contentParts(content, origins)
  const parts = firstParts(content, origins)
  addClientVersion(parts, content, origins)
  parts.push(...later)
  return parts
}

/**
 * Returns the facts that the first release does not know, in declaration order. Absent facts at the
 * end are omitted.
 */
export function laterFactsOf(content: Content): readonly unknown[] {
  const { statusReason, persistence, foreign, registrant, connection, overlay, clientValues } =
    content
  const facts = [statusReason, persistence, foreign, registrant, connection, overlay, clientValues]
  if (content.unknownFacts.length > 0) return [...facts, ...content.unknownFacts]
  const last = facts.findLastIndex((value, at) => value !== ABSENT_LATER_FACTS[at])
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
  const [lifePart, content, override] = parts
  const life = isOmitted(lifePart) ? null : readLife(lifePart, source)
  return {
    life,
    content: isOmitted(content) ? null : readContent(content, source, life),
    override: isOmitted(override) ? null : readOverride(override, source),
  }
}

/** It names each fact instead of looping, since a node calls it for every registration. */
function firstParts(content: Content, origins: OriginWriter): unknown[] {
  const { lifetime, contentVersion } = content
  return [
    lifetime.at,
    origins.origin(lifetime.by),
    contentVersion.at,
    origins.origin(contentVersion.by),
    content.registeredAtMs,
    content.upSinceMs,
    content.hostname,
    content.addresses,
    content.version,
    content.weight,
    content.tags,
    content.metadata,
    content.status,
    content.ttlMs,
  ]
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
  const lifetime = readStamp(fields, 0, source)
  return {
    lifetime,
    cancelled: (flags & CANCELLED) !== 0,
    lifeVersion: sharing(lifetime, readStamp(fields, 2, source)),
    evicted: (flags & EVICTED) !== 0,
    home: readOrigin(fields[4], source),
    tombAtMs,
  }
}

function readContent(part: unknown, source: RecordSource, life: Life | null): Content {
  const fieldsMax = PATCHED_FIELDS + LATER_FACTS_MAX
  const fields = source.reader.fields(part, CONTENT_FIELDS, fieldsMax)
  const lifetime = sharing(life?.lifetime, readStamp(fields, 0, source))
  const contentVersion = sharing(lifetime, sharing(life?.lifeVersion, readStamp(fields, 2, source)))
  const clientVersion =
    fields.length > CONTENT_FIELDS
      ? sharing(contentVersion, readStamp(fields, CONTENT_FIELDS, source))
      : contentVersion
  return contentOf(factsIn(fields, source), {
    lifetime,
    contentVersion,
    clientVersion,
    registeredAtMs: fields[4] as number,
    upSinceMs: fields[5] as number,
    unknownFacts: fields.length > KNOWN_FIELDS ? fields.slice(KNOWN_FIELDS) : NO_FACTS,
  })
}

/**
 * Reads the facts in the order of `FACTS`. It names each fact instead of looping, since a starting
 * node calls it for every instance.
 */
function factsIn(fields: readonly unknown[], { registrant = '' }: RecordSource): Facts {
  const hasLater = fields.length > PATCHED_FIELDS
  const facts: Record<FactName, unknown> = {
    hostname: fields[FIRST_FACT_AT],
    addresses: fields[FIRST_FACT_AT + 1],
    version: fields[FIRST_FACT_AT + 2],
    weight: fields[FIRST_FACT_AT + 3],
    tags: sharedTags(fields[FIRST_FACT_AT + 4]),
    metadata: sharedMetadata(fields[FIRST_FACT_AT + 5]),
    status: fields[FIRST_FACT_AT + 6],
    ttlMs: fields[FIRST_FACT_AT + 7],
    statusReason: fields[PATCHED_FIELDS] ?? FACTS.statusReason.absent,
    persistence: fields[PATCHED_FIELDS + 1] ?? FACTS.persistence.absent,
    foreign: fields[PATCHED_FIELDS + 2] ?? FACTS.foreign.absent,
    registrant: hasLater ? (fields[PATCHED_FIELDS + 3] ?? FACTS.registrant.absent) : registrant,
    connection: fields[PATCHED_FIELDS + 4] ?? FACTS.connection.absent,
    overlay: fields[PATCHED_FIELDS + 5] ?? FACTS.overlay.absent,
    clientValues: fields[PATCHED_FIELDS + 6] ?? FACTS.clientValues.absent,
  }
  return facts as Facts
}

/** Instances without tags share one list, as at the node that accepted them. */
function sharedTags(tags: unknown): unknown {
  return Array.isArray(tags) && tags.length === 0 ? FACTS.tags.absent : tags
}

/** Instances without metadata share one object, as at the node that accepted them. */
function sharedMetadata(metadata: unknown): unknown {
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) return metadata
  for (const key in metadata) if (Object.hasOwn(metadata, key)) return metadata
  return FACTS.metadata.absent
}

/** Returns `known` if it is the same write. The stamps of a record are mostly equal, and each takes memory. */
function sharing(known: Stamp | undefined, stamp: Stamp): Stamp {
  return known?.at === stamp.at && known.by === stamp.by ? known : stamp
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

export function readOrigin(index: unknown, { reader, origins }: RecordSource): Origin {
  const origin = origins[reader.count(index)]
  if (origin) return origin
  reader.refuse()
  return CLIENT
}
