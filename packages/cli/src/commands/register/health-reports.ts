/**
 * Decides what the results of a check mean: the status of the program, and what to print. No I/O.
 *
 * @module
 */

import {
  afterResult,
  UNCHECKED,
  type Problem,
  type CheckStanding,
  type CheckTiming,
} from '@rollcall/checks'
import { CHECK_DEFAULTS } from '@rollcall/protocol'

/** Until its first success, but at most for a minute, a new program is checked this often. */
const FIRST_CHECKS_EVERY_MS = 200
const FIRST_CHECKS_FOR_MS = 60_000
const CHECK_EVERY_MS = 2_000
/** A program that does not listen within this time is reported as slow. */
const START_WITHIN_MS = 5_000
/** The maximum number of reasons to print until the program is up again. */
const REASONS_MAX = 10

export type StatusReport =
  | { readonly status: 'up' }
  | {
      readonly status: 'starting' | 'down'
      readonly reason: string
      /** Whether to print the reason, because it is new since the last success. */
      readonly isNews: boolean
    }

interface Moment {
  readonly nowMs: number
  /** The registry still lists an earlier process, which must not receive requests. */
  readonly hasPredecessor: boolean
}

export class HealthReports {
  readonly #startedMs: number
  readonly #timing: CheckTiming
  readonly #printed = new Set<string>()
  #hasBeenUp = false
  #standing: CheckStanding = { health: UNCHECKED, against: 0 }
  #reportedMs = -Infinity

  constructor(startedMs: number, timing: Partial<CheckTiming> = {}) {
    this.#timing = { ...CHECK_DEFAULTS, intervalMs: CHECK_EVERY_MS, ...timing }
    this.#startedMs = startedMs
  }

  /** The time until the next check. */
  pauseMs(nowMs: number): number {
    const isFirst = !this.#hasBeenUp && nowMs < this.#startedMs + FIRST_CHECKS_FOR_MS
    return isFirst ? FIRST_CHECKS_EVERY_MS : this.#timing.intervalMs
  }

  /** Returns undefined if the registration stays as it is. */
  next(problem: Problem | undefined, { nowMs, hasPredecessor }: Moment): StatusReport | undefined {
    const isExpected =
      problem?.isClosed === true && !this.#hasBeenUp && nowMs < this.#startedMs + START_WITHIN_MS
    if (!isExpected) this.#standing = afterResult(this.#standing, problem, this.#timing)
    const isSure = this.#standing.health.status === 'down'
    if (!problem) {
      if (isSure) return undefined
      this.#hasBeenUp = true
      this.#printed.clear()
      return { status: 'up' }
    }
    const { reason, isOwnFault } = problem
    if (isSure && isOwnFault === true) return undefined
    if (!isSure && (this.#hasBeenUp || !hasPredecessor)) return undefined
    const isNews = isSure && !this.#printed.has(reason) && this.#printed.size < REASONS_MAX
    // Reasons that alternate must not cause a write, and an event for each watcher, at every check.
    if (!isNews && nowMs < this.#reportedMs + CHECK_EVERY_MS) return undefined
    if (isNews) this.#printed.add(reason)
    this.#reportedMs = nowMs
    return { status: this.#hasBeenUp ? 'down' : 'starting', reason, isNews }
  }
}
