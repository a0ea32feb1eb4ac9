/**
 * Groups concurrent requests to an engine.
 *
 * @module
 */

import { pause, type Clock } from '@rollcall/runtime'

/**
 * Wait for this share of the previous group, for a multiple of the time that it took, but not longer
 * than `mostMs`. Answering a group of reads takes about as long as the engine did.
 */
const RETURNING = { share: 0.9, factor: 2, mostMs: 10 }
/** Waiting pauses after this many timeouts in a row. A busy machine often causes a single one. */
const MISSES = 3
/** The number of groups that start without waiting during such a pause. */
const SKIPPED = 16

/**
 * A group costs an engine nearly the same whatever its size. Clients that were answered together
 * send their next requests one after another. If a group started with the first of them, there
 * would be two groups of half the size, each waiting for the other. So a group also waits for the
 * clients that were just answered.
 *
 * If clients do not come back, the wait is in vain and is skipped for a while. A single client
 * never waits.
 */
export class CommitGatherer {
  readonly #clock: Pick<Clock, 'after'>
  readonly #waiting: () => number
  readonly #share: number
  #expected = 0
  #mostMs = 0
  #misses = 0
  #skips = 0
  #go: (() => void) | undefined

  /** `waiting` returns the size of the next group. */
  constructor(clock: Pick<Clock, 'after'>, waiting: () => number, share = RETURNING.share) {
    this.#clock = clock
    this.#waiting = waiting
    this.#share = share
  }

  /** Whether the next group is likely to have more than one request. */
  get isOfMany(): boolean {
    return this.#expected > 1
  }

  /** Resolves after a turn of the event loop, or when the expected number of requests waits. */
  async gather(): Promise<void> {
    await pause(this.#clock, 0)
    const waiting = this.#waiting()
    if (waiting === 0 || waiting >= this.#expected || this.#mostMs === 0) return
    const ms = this.#mostMs
    await new Promise<void>((resolve) => {
      const stop = this.#clock.after(ms, () => {
        this.#misses += 1
        if (this.#misses >= MISSES) this.#skips = SKIPPED
        resolve()
      })
      this.#go = () => {
        this.#misses = 0
        stop()
        resolve()
      }
    })
    this.#go = undefined
  }

  /** Call this for each new request. */
  came(): void {
    if (this.#go && this.#waiting() >= this.#expected) this.#go()
  }

  /** Call this at the end of each group. */
  ended(answered: number, tookMs: number): void {
    this.#expected = answered * this.#share + this.#waiting()
    this.#skips = Math.max(0, this.#skips - 1)
    this.#mostMs = this.#skips > 0 ? 0 : Math.min(RETURNING.factor * tookMs, RETURNING.mostMs)
  }
}
