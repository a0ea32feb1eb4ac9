/**
 * Estimates the memory of the parts of an entry. The constants are rounded up from measurements of
 * the heap of Node.js on 64 bits.
 *
 * @module
 */

import type { History } from '../reads/history.ts'
import type { FactName } from '../record/facts.ts'
import type { Content, InstanceRecord } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'

/** An entry with its life and its stamps, and its slots in the maps of the plane. */
export const ENTRY_BYTES = 700
/** The additional memory for an instance of another zone. */
const REMOTE_BYTES = 400
/** The tables of a service, which exist as long as the service has an entry. */
const SERVICE_BYTES = 2_500
const OVERRIDE_BYTES = 250
const CONTENT_BYTES = 500
/** An event, and its slot in the history. */
const EVENT_BYTES = 72
/** The header of a string, and the slot that refers to it. */
const TEXT_BYTES = 40

/** The size of a number or a constant, which `CONTENT_BYTES` includes. */
const inContent = (): number => 0

/** The memory that each fact takes beyond `CONTENT_BYTES`. */
const FACT_SIZES = Object.values<(content: Content) => number>({
  hostname: ({ hostname }) => textBytes(hostname),
  addresses: ({ addresses }) => listBytes(addresses),
  version: ({ version }) => textBytes(version),
  weight: inContent,
  tags: ({ tags }) => listBytes(tags),
  metadata: ({ metadata }) => metadataBytes(metadata),
  status: inContent,
  ttlMs: inContent,
  statusReason: ({ statusReason }) => textBytes(statusReason),
  persistence: ({ persistence }) => objectBytes(persistence),
  foreign: ({ foreign }) => textBytes(foreign),
  registrant: ({ registrant }) => textBytes(registrant),
  connection: inContent,
  overlay: ({ overlay }) => textBytes(overlay),
  clientValues: ({ clientValues }) => textBytes(clientValues),
} satisfies Record<FactName, (content: Content) => number>)

/** The number of events that every entry keeps, even when memory is short. */
export const HISTORY_MIN = 2

/** Returns the bytes of an entry without its content, and with the last events of its history. */
export function bareBytes({ id, service, record, history, homeZone }: Entry): number {
  const { life, override } = record
  return (
    ENTRY_BYTES +
    (homeZone ? REMOTE_BYTES : 0) +
    id.length +
    Math.ceil(SERVICE_BYTES / Math.max(1, service.records)) +
    textBytes(life?.principal) +
    (override ? OVERRIDE_BYTES + textBytes(override.principal) : 0) +
    historyBytes(history.slice(-HISTORY_MIN))
  )
}

/** Returns the bytes of an entry that has just received this record. */
export function recordBytes({ content }: InstanceRecord): number {
  return ENTRY_BYTES + contentBytes(content)
}

export function contentBytes(content: Content | null): number {
  if (!content) return 0
  let bytes = CONTENT_BYTES
  for (const bytesOf of FACT_SIZES) bytes += bytesOf(content)
  for (const fact of content.unknownFacts) bytes += objectBytes(fact)
  return bytes
}

export function historyBytes(history: History): number {
  let bytes = 0
  for (const { detail } of history) bytes += EVENT_BYTES + (detail ? TEXT_BYTES + detail.length : 0)
  return bytes
}

function listBytes(texts: readonly string[]): number {
  let bytes = 0
  for (const text of texts) bytes += textBytes(text)
  return bytes
}

function metadataBytes(metadata: Content['metadata']): number {
  let bytes = 0
  for (const key in metadata) bytes += textBytes(key) + textBytes(metadata[key])
  return bytes
}

/** Objects take about twice as much memory as their JSON. */
function objectBytes(value: unknown): number {
  return value ? 2 * textBytes(JSON.stringify(value)) : 0
}

/** V8 may use two bytes for each character of a string that is not ASCII. */
function textBytes(text: string | undefined): number {
  if (!text) return 0
  return TEXT_BYTES + (Buffer.byteLength(text) === text.length ? 1 : 2) * text.length
}
