/**
 * Acts when credentials expire. Their dates are wall time, which may jump, so one timer looks at the
 * clock at least every second while there is a date.
 *
 * @module
 */

import type { ServerResponse } from 'node:http'
import type { Clock } from '@rollcall/runtime'

export type ExpiryClock = Pick<Clock, 'after' | 'wallMs'>

const LOOK_EVERY_MS = 1_000
/** All watches of a fleet may have the same token. */
const ENDS_PER_TURN = 100

export class Expiries {
  readonly #clock: ExpiryClock
  readonly #byTime = new Map<number, Set<() => void>>()
  #hasTimer = false

  constructor(clock: ExpiryClock) {
    this.#clock = clock
  }

  /** Calls `end` within a second after `atMs`, unless the result is called first. */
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

  /** Returns the time until the next one is due. */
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

/** Ends the wait of an answer whose token has expired. An answer that does not wait is completed. */
export function expire(response: ServerResponse): void {
  expired.add(response)
  waits.get(response)?.()
}

/** Says how the current wait of an answer ends if its token expires, or has expired meanwhile. */
export function whenExpired(response: ServerResponse, end: () => void): void {
  if (expired.has(response)) queueMicrotask(end)
  else waits.set(response, end)
}
