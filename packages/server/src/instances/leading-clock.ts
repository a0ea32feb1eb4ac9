/**
 * The wall time of the node whose clock is furthest ahead. It never goes back, and connected nodes
 * agree on it up to the delay of a message. So a client can compare the times of answers from several
 * nodes, even if their clocks differ.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { FOLLOW_MS } from './constants.ts'

/** A lead that no clock confirms any longer shrinks slowly, so that nodes that start later agree again. */
const RATE = 255 / 256

type Times = Pick<Clock, 'wallMs' | 'monotonicMs'>

export class LeadingClock {
  readonly #clock: Times
  #wallMs = 0
  #sinceMs = 0

  constructor(clock: Times) {
    this.#clock = clock
  }

  /** Whole epoch milliseconds. */
  nowMs(): number {
    return Math.floor(this.#advanceTo(this.#clock.wallMs()))
  }

  /** Takes the wall time in a message of a peer. Like the stamps, it does not follow a clock that is far ahead. */
  hear(wallMs: number): void {
    if (wallMs <= this.#clock.wallMs() + FOLLOW_MS) this.#advanceTo(wallMs)
  }

  #advanceTo(wallMs: number): number {
    const monotonicMs = this.#clock.monotonicMs()
    this.#wallMs = Math.max(wallMs, this.#wallMs + RATE * (monotonicMs - this.#sinceMs))
    this.#sinceMs = monotonicMs
    return this.#wallMs
  }
}
