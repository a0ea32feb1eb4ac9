/**
 * The status and the times of an instance in the protocols of `bilibili/` and `article/`. Times are
 * epoch nanoseconds, as bigints since they exceed 2^53.
 *
 * @module
 */

import {
  wallMsOf,
  effectiveStatus,
  type ServiceSnapshot,
  type ShownInstance,
} from '../../operations/index.ts'

/** Statuses are bits, so that a client can request both. */
export const UP = 1
export const WAITING = 2

const NANOSECONDS_PER_MS = 1_000_000n

export function statusBitOf({ record }: ShownInstance): number {
  return effectiveStatus(record) === 'up' ? UP : WAITING
}

/** Converts epoch milliseconds to nanoseconds. */
export function nanosecondsOf(ms: number): bigint {
  return BigInt(ms) * NANOSECONDS_PER_MS
}

/**
 * Returns when a service last changed, or 0 if it never has. The value increases with every change.
 */
export function lastChangeOf({
  changedAtMs,
  changedSeq,
}: Pick<ServiceSnapshot, 'changedAtMs' | 'changedSeq'>): bigint {
  return nanosecondsOf(changedAtMs) + BigInt(changedSeq)
}

/** Returns the time at which the content of an instance was written, which is also its version. */
export function contentTimeOf({ record }: ShownInstance): bigint {
  return nanosecondsOf(wallMsOf(record.content.contentVersion))
}

/** Times that the record of an instance does not contain. */
export interface OuterTimes {
  /** When its service last changed. */
  readonly latest: bigint
  /** The last renewal of the instance, if this node knows it. */
  readonly renewedAtMs: number | undefined
}

/**
 * Encodes the five timestamps of an instance as JSON fields, with the names that both protocols
 * use.
 */
export function encodeTimes(shown: ShownInstance, { latest, renewedAtMs }: OuterTimes): string {
  const { registeredAtMs, upSinceMs, contentVersion } = shown.record.content
  const changed = String(latest)
  return (
    `"reg_timestamp":${digitsOf(registeredAtMs)},"up_timestamp":${digitsOf(upSinceMs)},` +
    `"renew_timestamp":${renewedAtMs === undefined ? changed : digitsOf(renewedAtMs)},` +
    `"dirty_timestamp":${digitsOf(wallMsOf(contentVersion))},"latest_timestamp":${changed}`
  )
}

/** Returns the digits of `nanosecondsOf(ms)`, without the cost of a bigint. */
export function digitsOf(ms: number): string {
  return ms === 0 ? '0' : `${ms}000000`
}
