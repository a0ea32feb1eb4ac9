/**
 * The series that fetchers send to Prometheus or its equal, and that a node queries. Pure.
 *
 * Each is a counter with the labels `app` (the original name), `machine` and `resource`. A sample at
 * the time T is the total of all seconds that have ended by T. So a sample that is sent twice
 * changes no sum, and one that is refused only moves its calls to the next one.
 *
 * A counter has samples only while it grows: one in each step of its resolution in which it has
 * grown, at the end of the last such second, and maybe more. When it begins, or grows again after
 * more than `idleMs`, a sample with the total so far comes first. So its growth in a range of whole
 * steps is its last value in the range, minus its last value in the `idleMs` before the range or,
 * without one, its least value in the range.
 *
 * @module
 */

import { SENTINEL_OTHER_RESOURCES } from '@rollcall/protocol'

export const COUNTS = ['passed', 'blocked', 'ended', 'failed', 'totalMs'] as const
/** `totalMs` is the time of the calls that ended. Its series counts seconds. */
export type Count = (typeof COUNTS)[number]

export interface Resolution {
  /** Steps begin at its multiples since the epoch. */
  readonly stepMs: number
  readonly idleMs: number
  readonly names: Readonly<Record<Count, string>>
}

/** These series get a sample after each call of the machine that brings new seconds. */
export const FINE: Resolution = { stepMs: 10_000, idleMs: 60_000, names: namesWith('') }

/**
 * The same counters with few samples, since a query decodes every sample of its range. The sample
 * of a step is sent a few seconds after the step has ended.
 */
export const COARSE: Resolution = { stepMs: 300_000, idleMs: 300_000, names: namesWith('_5m') }

/** A counter like those of `FINE`, without the label `resource`. */
export const LOST_SECONDS = 'sentinel_lost_seconds_total'

/**
 * A counter restarts at 0 only after it has not grown for longer than this. So its growth is exact
 * in every range up to this length.
 */
export const RESTART_GAP_MS = 7_200_000

/** Stands for the resources of a machine beyond the limit. */
export const OTHER_RESOURCES: string = SENTINEL_OTHER_RESOURCES

function namesWith(suffix: string): Resolution['names'] {
  return {
    passed: `sentinel_passed${suffix}_total`,
    blocked: `sentinel_blocked${suffix}_total`,
    ended: `sentinel_completed${suffix}_total`,
    failed: `sentinel_failed${suffix}_total`,
    totalMs: `sentinel_response_seconds${suffix}_total`,
  }
}
