/**
 * Encodes the records in messages: the key, the parts of the record that the receiver needs, the
 * hide time of a record with a lost home, and the principals of a cancel and an override.
 *
 * @module
 */

import { isName } from '@rollcall/protocol'
import type { InstanceKey } from '../../record/instance-key.ts'
import type { RecordCheck } from '../../record/record-check.ts'
import {
  contentParts,
  lifeParts,
  overrideParts,
  readOrigin,
  readRecord,
  wholeContentParts,
  type RecordSource,
} from '../../record/record-codec.ts'
import { POLICY_ID, withPrincipals, type Content } from '../../record/record.ts'
import type { CopyItem, HideTime, ShippedRecord } from './messages.ts'
import type { NameWriter, ServicePlace } from './name-lists.ts'
import { LANE_MAX } from './sum-runs.ts'

/** The context for reading the parts of one message. */
export interface MessageParts extends RecordSource {
  readonly places: readonly ServicePlace[]
  readonly check: RecordCheck
}

/** Replaces an omitted part. */
const OMITTED = 0

/** The size of a record without its texts. */
const STAMPS_BYTES = 200

/**
 * Estimates the size of a record in a message. Texts with many characters that JSON escapes can be
 * up to six times larger.
 */
export function roughBytes({ key, record: { content } }: ShippedRecord): number {
  let bytes = STAMPS_BYTES + key.id.length
  if (!content) return bytes
  // Several times as fast as a loop over `FACT_NAMES`.
  for (const name in content) {
    const value = content[name as keyof Content]
    if (typeof value === 'string') bytes += value.length
    if (!Array.isArray(value)) continue
    for (const item of value) if (typeof item === 'string') bytes += item.length + 3
  }
  for (const check of content.persistence?.checks ?? []) bytes += JSON.stringify(check).length
  for (const name in content.metadata) {
    bytes += name.length + (content.metadata[name]?.length ?? 0) + 6
  }
  return bytes
}

export function shippedParts({ key, record, orphan }: ShippedRecord, names: NameWriter): unknown[] {
  const { life, content, override } = record
  const parts = names.takesLaterFacts ? wholeContentParts : contentParts
  const fields: unknown[] = [
    names.place(key),
    key.id,
    life ? lifeParts(life, names) : OMITTED,
    content ? parts(content, names) : OMITTED,
    override ? overrideParts(override, names) : OMITTED,
    hideTimeParts(orphan),
  ]
  if (names.takesPrincipals && (life?.principal ?? override?.principal) !== undefined)
    fields.push(life?.principal ?? OMITTED, override?.principal ?? OMITTED)
  return fields
}

/** Reads a record. The result may only be used if `reader.isValid` is still true. */
export function readShipped(part: unknown, message: MessageParts): ShippedRecord {
  const { reader, check } = message
  const fields = reader.fields(part, 6, 8)
  const key = readKey(fields[0], fields[1], message)
  const principals = [readPrincipal(fields[6], message), readPrincipal(fields[7], message)] as const
  const record = withPrincipals(readRecord(fields.slice(2, 5), message), principals)
  if (reader.isValid && !check.isValid({ key, record })) reader.refuse()
  const orphan = readHideTime(fields[5], message)
  return orphan ? { key, record, orphan } : { key, record }
}

export function copyItemParts(item: CopyItem, names: NameWriter): unknown[] {
  if (!('summary' in item)) return shippedParts(item, names)
  const { fingerprint, versionOffset, versionBy, home } = item.summary
  const [first, second] = fingerprint
  const hideTime = hideTimeParts(item.orphan)
  return [first, second, versionOffset, names.origin(versionBy), names.origin(home), hideTime]
}

export function readCopyItem(part: unknown, message: MessageParts): CopyItem {
  // The second field of a record is its id.
  if (Array.isArray(part) && typeof part[1] === 'string') return readShipped(part, message)
  const { reader } = message
  const fields = reader.fields(part, 6)
  if (!Number.isSafeInteger(fields[2])) reader.refuse()
  const summary = {
    fingerprint: [reader.count(fields[0], LANE_MAX), reader.count(fields[1], LANE_MAX)] as const,
    versionOffset: fields[2] as number,
    versionBy: readOrigin(fields[3], message),
    home: readOrigin(fields[4], message),
  }
  return { summary, orphan: readHideTime(fields[5], message) }
}

function hideTimeParts(time: HideTime | undefined): unknown {
  return time ? [time.hideInMs, Number(time.hidden)] : OMITTED
}

function readHideTime(part: unknown, { reader }: MessageParts): HideTime | undefined {
  if (part === OMITTED) return undefined
  const fields = reader.fields(part, 2)
  return { hideInMs: reader.number(fields[0]), hidden: reader.flag(fields[1]) }
}

function readPrincipal(part: unknown, { reader }: MessageParts): string | undefined {
  return part === undefined || part === OMITTED ? undefined : reader.name(part)
}

/** Reads the key of an instance or of a policy. */
export function readKey(
  place: unknown,
  id: unknown,
  { reader, places }: MessageParts,
): InstanceKey {
  const at = places[reader.count(place)]
  if (!at || typeof id !== 'string' || (id !== POLICY_ID && !isName(id))) {
    reader.refuse()
    return NO_KEY
  }
  return { env: at.env, service: at.service, zone: at.zone, id }
}

const NO_KEY: InstanceKey = { env: '', service: '', zone: '', id: '' }
