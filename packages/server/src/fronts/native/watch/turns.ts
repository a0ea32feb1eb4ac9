/**
 * Divides long work into turns of the event loop. Otherwise a thousand watchers that start over would
 * read their pages in a single turn and delay heartbeats.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

/** The time budget for all steps in one turn of the event loop. */
const TURN_MS = 10

export class Turns {
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>
  #waiting: (() => void)[] = []
  #untilMs = Number.NEGATIVE_INFINITY
  #isUnderWay = false

  constructor(clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Returns whether there is time for a step now. If not, calls `then` when there is. */
  mayGoOn(then: () => void): boolean {
    if (!this.#isUnderWay) this.#begin()
    if (this.#clock.monotonicMs() < this.#untilMs) return true
    this.#waiting.push(then)
    return false
  }

  #begin(): void {
    this.#isUnderWay = true
    this.#untilMs = this.#clock.monotonicMs() + TURN_MS
    this.#clock.after(0, () => this.#next(), 'spare')
  }

  /** Continues the waiting work in order. */
  #next(): void {
    this.#isUnderWay = false
    if (this.#waiting.length === 0) return
    this.#begin()
    const waiting = this.#waiting
    this.#waiting = []
    for (const then of waiting) {
      if (this.mayGoOn(then)) then()
    }
  }
}
