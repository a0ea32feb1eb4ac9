/**
 * Turns the records of a subject into its history.
 *
 * @module
 */

import type { HeldKey } from '../view/kv-table.ts'
import { isSameValue, type PackedValue } from '../view/packed-value.ts'
import type { VersionAuthor } from './history-record.ts'

export interface Version extends VersionAuthor {
  readonly revision: number
  /** Epoch milliseconds; undefined if the write was not recorded. */
  readonly atMs?: number | undefined
  /** The length of the value; undefined for a delete. */
  readonly bytes: number | undefined
  /** Undefined for a delete, and if the value was not kept. */
  readonly value: PackedValue | undefined
  /**
   * The flags that store the value's type. Undefined if the subject has no type, or no type was
   * recorded.
   */
  readonly flags?: string | undefined
}

/** The present value of a subject, and the flags that store its type. */
export type Present = HeldKey & Pick<Version, 'flags'>

export interface StoredVersion extends Version {
  /** The key of the record. */
  readonly key: string
  /** The modRevision of the record. */
  readonly written: number
  /** The bytes that count for the limit. */
  readonly cost: number
}

/** Returns the records that changed their subject, the newest first. */
export function changesOf(records: readonly StoredVersion[]): StoredVersion[] {
  const changes: StoredVersion[] = []
  for (const record of records.toSorted(byAge)) {
    if (!isSameState(changes.at(-1), record)) changes.push(record)
  }
  return changes.reverse()
}

/** Whether a record describes the present value of its subject, with or without a copy of it. */
export function describes(record: StoredVersion, held: Present): boolean {
  // The record of the last write may have taken its type from a stale view, and still describes it.
  if (!isSameType(record, held) && record.revision !== held.modRevision) return false
  if (record.value !== undefined) return isSameValue(record.value, held.value)
  // A restore recreates all keys, and may give each key a different revision.
  const isRestored = record.revision < record.written && held.createRevision === held.modRevision
  return record.bytes === held.value.length && (isRestored || record.written === held.modRevision)
}

/**
 * Returns the history, newest version first. If the subject exists, its current value is always
 * first.
 */
export function historyOf(records: readonly StoredVersion[], held: Present | undefined): Version[] {
  const changes = changesOf(records)
  const versions: Version[] = [...changes]
  if (held) {
    const { value, flags, modRevision: revision } = held
    const [newest] = changes
    if (newest && describes(newest, held)) versions[0] = { ...newest, value, flags }
    else versions.unshift({ revision, bytes: value.length, value, flags })
  }
  // Estimated revisions may be equal, but each version needs a distinct revision.
  let above = Infinity
  return versions.map((version) => {
    above = Math.min(version.revision, above - 1)
    return { ...version, revision: above }
  })
}

function byAge(left: Version, right: Version): number {
  return left.revision - right.revision || (left.atMs ?? 0) - (right.atMs ?? 0)
}

/**
 * Whether two versions have the same content. Without `before`, the subject counts as not existing.
 */
function isSameState(before: Version | undefined, after: Version): boolean {
  if (after.bytes === undefined) return before?.bytes === undefined
  if (before?.value === undefined || after.value === undefined) return false
  return isSameType(before, after) && isSameValue(before.value, after.value)
}

/** A type that was not recorded counts as equal to any other. */
function isSameType(left: Pick<Version, 'flags'>, right: Pick<Version, 'flags'>): boolean {
  return left.flags === undefined || right.flags === undefined || left.flags === right.flags
}
