/**
 * Creates the records for messages to peers.
 *
 * @module
 */

import { keyOf } from '../table/digest.ts'
import type { Entry } from '../table/entry.ts'
import { UNKNOWN } from '../constants.ts'
import { isLive, type InstanceRecord } from '../record/record.ts'
import type { ShippedRecord } from './messages.ts'

/** Combines the key of an entry, parts of its record, and its hide time if its home is lost. */
export function shippedOf(entry: Entry, record: InstanceRecord, nowMs: number): ShippedRecord {
  const { hideAtMs, hidden } = entry
  const key = keyOf(entry)
  if (hideAtMs === UNKNOWN || !isLive(entry.record)) return { key, record }
  return { key, record, orphan: { hideInMs: Math.round(hideAtMs - nowMs), hidden } }
}
