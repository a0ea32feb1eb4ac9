/**
 * Estimates the memory of the parts of an entry. The constants are rounded up from measurements of
 * the heap of Node.js on 64 bits.
 *
 * @module
 */

import type { History } from '../reads/history.ts'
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
  const { hostname, version, statusReason, foreign, registrant, overlay, clientValues } = content
  const texts = [hostname, version, statusReason, foreign, registrant, overlay, clientValues]
  let bytes = CONTENT_BYTES
  for (const list of [texts, content.addresses, content.tags]) {
    for (const text of list) bytes += textBytes(text)
  }
  for (const key in content.metadata) bytes += textBytes(key) + textBytes(content.metadata[key])
  for (const part of [content.persistence, ...content.unknownFacts]) {
    // Objects take about twice as much memory as their JSON.
    if (part) bytes += 2 * textBytes(JSON.stringify(part))
  }
  return bytes
}

export function historyBytes(history: History): number {
  let bytes = 0
  for (const { detail } of history) bytes += EVENT_BYTES + (detail ? TEXT_BYTES + detail.length : 0)
  return bytes
}

/** V8 may use two bytes for each character of a string that is not ASCII. */
function textBytes(text: string | undefined): number {
  if (!text) return 0
  return TEXT_BYTES + (Buffer.byteLength(text) === text.length ? 1 : 2) * text.length
}
