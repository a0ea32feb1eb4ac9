/**
 * Decides from two measurements what a member that does not answer yet is doing. Pure functions.
 *
 * @module
 */

import type { LogState } from './raft-api.ts'

const MIB = 1_024 ** 2
/** Between two measurements, heartbeats usually amount to far less than this. */
const HEARTBEATS_MAX_BYTES = 128 * 1_024

export interface MemberSample {
  /** The size of the partial copy of the leader's database. Undefined if there is none. */
  readonly partialBytes: number | undefined
  /** Undefined while etcd serves no metrics, which it does only after opening its database. */
  readonly log: LogState | undefined
}

interface CopyProgress {
  readonly receivedBytes: number
  /** The size of another member's database. Absent if none has reported it. */
  readonly totalBytes?: number
}

/** Work whose duration grows with the size of the database. */
export type MemberActivity =
  | { readonly kind: 'copying'; readonly copy: CopyProgress }
  | { readonly kind: 'loading' }

/** Returns undefined if the member only waits for other members. */
export function activityOf(
  before: MemberSample | undefined,
  { partialBytes, log }: MemberSample,
): MemberActivity | undefined {
  // etcd deletes a partial copy after five seconds without data, so its presence shows progress.
  if (partialBytes !== undefined) return { kind: 'copying', copy: { receivedBytes: partialBytes } }
  if (!log || !before?.log) return { kind: 'loading' }
  // The leader repeats its first entries with each heartbeat until they are confirmed. On a slow
  // link, the next entries wait for minutes behind those duplicates.
  const receivesEntries =
    log.appliedIndex > 0 && log.messageBytes - before.log.messageBytes > HEARTBEATS_MAX_BYTES
  // A leader that still has its whole log sends the entries instead of its database.
  if (receivesEntries || log.appliedIndex > before.log.appliedIndex)
    return { kind: 'copying', copy: { receivedBytes: log.databaseBytes } }
  return log.committedIndex > log.appliedIndex ? { kind: 'loading' } : undefined
}

export function describeActivity(activity: MemberActivity): string {
  if (activity.kind === 'loading')
    return 'The etcd of this node is loading its database; leave the node running.'
  const { receivedBytes, totalBytes } = activity.copy
  const total = totalBytes === undefined ? '' : ` of about ${sizeText(totalBytes)}`
  return `The member of this node is copying the catalog from the leader, and has ${sizeText(receivedBytes)}${total}; leave the node running.`
}

function sizeText(bytes: number): string {
  return `${(bytes / MIB).toFixed(1)} MiB`
}
