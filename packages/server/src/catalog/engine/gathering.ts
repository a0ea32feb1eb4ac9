/**
 * Groups concurrent requests to an engine.
 *
 * @module
 */

import { pause, type Clock } from '@rollcall/runtime'

/**
 * How a group waits for returning clients: until `share` of the previous group is back, but at most
 * `factor` times the duration of that group, and never longer than `mostMs`. Sending the responses
 * to a group of reads takes about as long as the engine took for the group.
 */
const RETURNING = { share: 0.9, factor: 2, mostMs: 10 }
/**
 * Waiting is suspended after this many consecutive timeouts. A single timeout is common on a busy
 * machine.
 */
const MISSES = 3
/** The number of groups that start without waiting while waiting is suspended. */
const SKIPPED = 16

/**
 * Delays a group of requests briefly so that more requests can join it. A group costs the engine
 * nearly the same whatever its size. Clients that received their responses together send their next
 * requests one after another. If a group started with the first of those requests, there would be
 * two groups of half the size, each waiting for the other. So a group also waits for the clients of
 * the previous group.
 *
 * If those clients do not come back, waiting is suspended for a while. A single client never waits.
 */
export class RequestGatherer {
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

  /**
   * Resolves when the expected number of requests is queued or the wait times out, but no earlier
   * than the next turn of the event loop.
   */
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
