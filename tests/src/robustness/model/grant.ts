/**
 * A lock as its owner recorded it. Times are monotonic milliseconds.
 *
 * @module
 */

export interface Grant {
  readonly lock: string
  readonly token: number
  /** When the owner learned that it has the lock. */
  readonly grantedMs: number
  /** When the owner sent its release, or when its lease could end, whichever was first. */
  readonly untilMs: number
}
