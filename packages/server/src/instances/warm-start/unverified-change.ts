/**
 * Judges the journal lines of releases up to 0.7.0, which have no checksum.
 *
 * A damaged content loses against a peer's copy, since it has the same version. A damaged stamp or
 * flag could win, but it usually contradicts the rest of the journal.
 *
 * @module
 */

import { stampsOf } from '../loading/load.ts'
import { isLive, type InstanceRecord, type StoredInstance } from '../record/record.ts'
import { compareStamps, stampAt } from '../record/stamp.ts'

/** The successor of another node's stamp may be slightly ahead of the clock. */
const AHEAD_MAX_MS = 1_000

/** Marks a change with its `doubt`. `clock` is the node's last stamp number when it wrote the line. */
export function unverifiedChange(change: StoredInstance, clock: number): StoredInstance {
  const { key, record, hidden = false } = change
  return { key, record, hidden, doubt: isPlausible(record, clock) ? 'unverified' : 'implausible' }
}

function isPlausible(record: InstanceRecord, clock: number): boolean {
  const { life } = record
  if (life?.cancelled === true && life.tombAtMs === 0) return false
  if (isLive(record) && compareStamps(record.life.lifetime, record.content.lifetime) !== 0)
    return false
  return stampsOf(record).every((at) => at <= clock + stampAt(AHEAD_MAX_MS))
}
