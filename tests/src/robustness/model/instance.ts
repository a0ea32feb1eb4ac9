/**
 * Changes and lists of the instances of one service. Times are monotonic milliseconds.
 *
 * @module
 */

export interface InstanceState {
  /** Unique for each registration. */
  readonly version: string
  /** The status that an operator has set. */
  readonly override: string | null
}

/** The instances by id. */
export type InstanceList = ReadonlyMap<string, InstanceState>

/** A request that was not rejected. The changes of one instance do not overlap. */
export interface InstanceChange {
  readonly id: string
  readonly kind: 'register' | 'override' | 'cancel'
  /** The version of a registration, or the status of an override. Null lifts an override. */
  readonly value: string | null
  readonly node: number
  readonly invokedMs: number
  /** Infinity: the outcome is unknown. */
  readonly returnedMs: number
}

/** The manual promises that older changes survive `kill -9`. */
export const JOURNAL_WITHIN_MS = 200
/** A node sends a change to the others within milliseconds, but the manual names no limit. */
export const SENT_WITHIN_MS = 1_000

/** A time from which a node may lose the changes that it has acknowledged. */
export interface Loss {
  readonly node: number
  readonly fromMs: number
  readonly untilMs: number
}
