/**
 * The series that fetchers send to Prometheus or a compatible store, and that a node queries. Pure.
 *
 * Each series is a counter with the labels `app` (the original name), `machine` and `resource`. A
 * sample at the time T is the total of all seconds that have ended by T. So a sample that is sent
 * twice changes no sum, and if a sample is rejected, its calls only move to the next sample.
 *
 * A counter has samples only while it grows. Each step in which the counter grew has at least one
 * sample, at the end of the last second with growth. When a counter starts, or grows again after
 * more than `idleMs`, a sample with the total so far comes first.
 *
 * So the growth in a range of whole steps is the last value in the range minus a baseline. The
 * baseline is the last value in the `idleMs` before the range or, if there is none, the smallest
 * value in the range.
 *
 * @module
 */

import { SENTINEL_OTHER_RESOURCES } from '@rollcall/protocol'

export const COUNTS = ['passed', 'blocked', 'ended', 'failed', 'totalMs'] as const
/**
 * The name of a counter. `totalMs` is the total response time of the completed calls; its series is
 * in seconds.
 */
export type Count = (typeof COUNTS)[number]

export interface Resolution {
  /** The length of a step. Steps begin at multiples of this length since the epoch. */
  readonly stepMs: number
  readonly idleMs: number
  readonly names: Readonly<Record<Count, string>>
}

/** The fine series, which get a sample whenever a fetch from the machine returns new seconds. */
export const FINE: Resolution = { stepMs: 10_000, idleMs: 60_000, names: namesWith('') }

/**
 * The same counters with few samples, since a query decodes every sample of its range. The sample
 * of a step is sent a few seconds after the step has ended.
 */
export const COARSE: Resolution = { stepMs: 300_000, idleMs: 300_000, names: namesWith('_5m') }

/** Returns the start of the step that contains `atMs`. */
export function stepStartOf(atMs: number, stepMs: number): number {
  return Math.floor(atMs / stepMs) * stepMs
}

/** A counter like those of `FINE`, without the label `resource`. */
export const LOST_SECONDS = 'sentinel_lost_seconds_total'

/**
 * A counter restarts at 0 only after it has not grown for longer than this. So its growth is exact
 * in every range up to this length.
 */
export const RESTART_GAP_MS = 7_200_000

/** The resource name under which a machine's resources beyond the limit are counted together. */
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
