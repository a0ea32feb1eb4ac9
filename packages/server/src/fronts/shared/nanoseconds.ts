/**
 * Times for the protocols that use epoch nanoseconds, as bigints since they exceed 2^53.
 *
 * @module
 */

import { wallMsOf, type ServiceSnapshot, type ShownInstance } from '../../operations/index.ts'

const NANOSECONDS_PER_MS = 1_000_000n

/** Converts epoch milliseconds. */
export function nanosecondsOf(ms: number): bigint {
  return BigInt(ms) * NANOSECONDS_PER_MS
}

/** Returns the time of the last change of a service, which increases with every change; 0 for none. */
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
export interface Seen {
  /** When its service last changed. */
  readonly latest: bigint
  /** The last renewal of the instance, if this node knows it. */
  readonly renewedAtMs: number | undefined
}

/** Returns the five times of an instance under the names that these protocols share. */
export function timesOf(shown: ShownInstance, { latest, renewedAtMs }: Seen) {
  const { registeredAtMs, upSinceMs } = shown.record.content
  return {
    reg_timestamp: nanosecondsOf(registeredAtMs),
    up_timestamp: nanosecondsOf(upSinceMs),
    renew_timestamp: renewedAtMs === undefined ? latest : nanosecondsOf(renewedAtMs),
    dirty_timestamp: contentTimeOf(shown),
    latest_timestamp: latest,
  }
}
