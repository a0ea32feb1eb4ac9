/**
 * A clock for the times in answers, which never go backwards on any node. A client can compare the
 * times in answers from several nodes, even if their wall clocks differ or have been corrected.
 *
 * The leading clock follows the wall clock that is furthest ahead. A wall clock that is more than a
 * minute ahead is followed only if its node has used it for an answer, so a wrong clock that no
 * client has seen has no effect. Once the time has been used, it is sent to the peers and saved to
 * disk (`warm-start/leading-file.ts`).
 *
 * @module
 */

import { Listeners, type Clock } from '@rollcall/runtime'
import { FOLLOW_MS } from './constants.ts'
import { LAST_WALL_MS } from './record/record-check.ts'

/**
 * The speed of the leading clock while it is ahead of all wall clocks. The lead has to shrink,
 * because it would be lost together with the last disk that stores it. The last minute of the lead
 * shrinks slowly (`near`), so that a node stays close to a peer between two messages.
 */
const RATE = { near: 255 / 256, far: 1 / 2 }
/** A greater step forward counts as a leap. */
const LEAP_MS = 1_000

type Times = Pick<Clock, 'wallMs' | 'monotonicMs'>

export class LeadingClock {
  /**
   * Notified when a stored `sharedMs` becomes outdated, because the time is used for the first time
   * or has leapt forward.
   */
  readonly leaps = new Listeners()
  readonly #clock: Times
  #wallMs = 0
  #sinceMs = 0
  /** Whether this process has used the time, and whether any process has. */
  #isRead = false
  #isShared = false

  constructor(clock: Times) {
    this.#clock = clock
  }

  /** Returns the time for an answer, in whole epoch milliseconds. */
  nowMs(): number {
    this.#isRead = true
    return this.#share(this.#clock.wallMs())
  }

  /** Returns the time for the peers and the disk; undefined if no node has used it. */
  sharedMs(): number | undefined {
    return this.#isShared ? this.#share(this.#isRead ? this.#clock.wallMs() : 0) : undefined
  }

  /**
   * Advances to a value that `sharedMs` returned `agoMs` ago, on a peer or in an earlier process.
   */
  follow(sharedMs: number | undefined, agoMs: number = 0): void {
    if (sharedMs !== undefined) this.#share(this.#later(sharedMs, agoMs))
  }

  /** Advances to the wall time in a peer's message, unless that time is too far ahead. */
  hear(wallMs: number): void {
    if (wallMs <= this.#clock.wallMs() + FOLLOW_MS) this.#advanceTo(wallMs)
  }

  #share(wallMs: number): number {
    const isFirst = !this.#isShared
    this.#isShared = true
    this.#advanceTo(wallMs)
    if (isFirst) this.leaps.notify()
    return Math.min(Math.floor(this.#wallMs), LAST_WALL_MS)
  }

  #advanceTo(wallMs: number): void {
    const monotonicMs = this.#clock.monotonicMs()
    const passedMs = monotonicMs - this.#sinceMs
    const isLeap = wallMs > this.#wallMs + passedMs + LEAP_MS
    this.#wallMs = Math.max(wallMs, this.#later(this.#wallMs, passedMs))
    this.#sinceMs = monotonicMs
    if (isLeap && this.#isShared) this.leaps.notify()
  }

  /** Returns the time that `timeMs` reaches after `passedMs`, if no wall clock advances it. */
  #later(timeMs: number, passedMs: number): number {
    const farMs = Math.max(timeMs + RATE.far * passedMs, this.#clock.wallMs() + FOLLOW_MS)
    return Math.min(timeMs + RATE.near * passedMs, farMs)
  }
}
