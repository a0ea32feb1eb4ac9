/**
 * Runs callbacks when credentials expire. Expiry dates are wall times, and the wall clock may jump,
 * so one timer checks the clock at least every second while any date is pending.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import type { Clock } from '@rollcall/runtime'

export type ExpiryClock = Pick<Clock, 'after' | 'wallMs'>

const LOOK_EVERY_MS = 1_000
/**
 * The maximum number of expiries in one turn of the event loop. All watches of a fleet may use the
 * same token, and so expire together.
 */
const ENDS_PER_TURN = 100

export class Expiries {
  readonly #clock: ExpiryClock
  readonly #byTime = new Map<number, Set<() => void>>()
  #hasTimer = false

  constructor(clock: ExpiryClock) {
    this.#clock = clock
  }

  /** Calls `end` within a second after `atMs`, unless the returned function is called first. */
  add(atMs: number, end: () => void): () => void {
    const ends = this.#byTime.get(atMs) ?? new Set()
    this.#byTime.set(atMs, ends.add(end))
    if (!this.#hasTimer) this.#lookIn(atMs - this.#clock.wallMs())
    return () => {
      if (ends.delete(end) && ends.size === 0) this.#byTime.delete(atMs)
    }
  }

  #lookIn(ms: number): void {
    const look = () => {
      const nextInMs = this.#endDue()
      this.#hasTimer = false
      if (this.#byTime.size > 0) this.#lookIn(nextInMs)
    }
    this.#hasTimer = true
    this.#clock.after(Math.min(ms, LOOK_EVERY_MS), look, 'background')
  }

  /** Runs the callbacks that are due, and returns the time until the next callback is due. */
  #endDue(): number {
    const nowMs = this.#clock.wallMs()
    let nextMs = Number.POSITIVE_INFINITY
    let room = ENDS_PER_TURN
    for (const [atMs, ends] of this.#byTime) {
      if (atMs > nowMs) {
        nextMs = Math.min(nextMs, atMs)
        continue
      }
      for (const end of ends) {
        if (room === 0) return 0
        room -= 1
        ends.delete(end)
        if (ends.size === 0) this.#byTime.delete(atMs)
        end()
      }
    }
    return nextMs - nowMs
  }
}

const expired = new WeakSet<ServerResponse>()
const waits = new WeakMap<ServerResponse, () => void>()

/**
 * Ends the wait of an answer whose token has expired. An answer that does not wait completes
 * normally.
 */
export function expire(response: ServerResponse): void {
  expired.add(response)
  waits.get(response)?.()
}

/**
 * Sets the callback that ends the current wait of an answer when its token expires. If the token
 * has already expired, the callback runs in a microtask.
 */
export function whenExpired(response: ServerResponse, end: () => void): void {
  if (expired.has(response)) queueMicrotask(end)
  else waits.set(response, end)
}
