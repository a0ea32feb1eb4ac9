/**
 * A time for answers that never goes back, on any node. A client can compare the times of answers from
 * several nodes, even if their clocks differ or have been corrected.
 *
 * It follows the wall clock that is furthest ahead. A clock that is more than a minute ahead counts only
 * on a node that has used it for an answer, so that a wrong clock which no client has seen leaves no
 * trace. From its first use on, the time goes to the peers and to the disk (`warm-start/leading-file.ts`).
 *
 * @module
 */

import { Listeners, type Clock } from '@rollcall/runtime'
import { FOLLOW_MS } from './constants.ts'
import { LAST_WALL_MS } from './record/record-check.ts'

/**
 * A lead that no clock confirms any longer shrinks, since it is lost with the last disk. Its last minute
 * shrinks slowly, so that a node stays close to a peer between two messages.
 */
const RATE = { near: 255 / 256, far: 1 / 2 }
/** A greater step forward counts as a leap. */
const LEAP_MS = 1_000

type Times = Pick<Clock, 'wallMs' | 'monotonicMs'>

export class LeadingClock {
  /** A stored `sharedMs` has become outdated: the time is used for the first time, or has leapt. */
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

  /** Takes what `sharedMs` has returned on a peer or in an earlier process, `agoMs` ago. */
  follow(sharedMs: number | undefined, agoMs: number = 0): void {
    if (sharedMs !== undefined) this.#share(this.#later(sharedMs, agoMs))
  }

  /** Takes the wall time in a message of a peer. */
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

  /** Returns how far a time has run by itself. */
  #later(timeMs: number, passedMs: number): number {
    const farMs = Math.max(timeMs + RATE.far * passedMs, this.#clock.wallMs() + FOLLOW_MS)
    return Math.min(timeMs + RATE.near * passedMs, farMs)
  }
}
