/**
 * Finds requests whose clients gave up while this process was paused.
 *
 * After a pause, thousands of such requests may be waiting ahead of the first request from a live
 * client. Node.js reads the end of a connection one turn of the event loop after its last request.
 * So for some time after a pause, each request waits for that turn, and is dropped if its
 * connection has ended. This includes heartbeats: a pause extends all deadlines, and clients repeat
 * heartbeats.
 *
 * At other times, requests do not wait, and a client may half-close its connection before it reads
 * the answer.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

/** Long enough to accept all connections that may wait at the port. */
export const CATCH_UP_MS = 5_000

export interface CatchUpOptions {
  /** The time since this process was last paused. */
  readonly sinceStallMs: () => number
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
}

export class CatchUp {
  readonly #options: CatchUpOptions
  #listensSinceMs = Number.NEGATIVE_INFINITY

  constructor(options: CatchUpOptions) {
    this.#options = options
  }

  /** Whether this process was paused recently, so that waiting requests may have no client. */
  get isUnderWay(): boolean {
    const { sinceStallMs, clock } = this.#options
    if (sinceStallMs() >= CATCH_UP_MS) return false
    // Whether the pause ended after the port opened. The time since the pause is read last, so a
    // tie counts as a pause before the opening.
    return clock.monotonicMs() - this.#listensSinceMs > sinceStallMs()
  }

  /** Call this when the port opens. No request has waited during an earlier pause, such as a slow start. */
  listens(): void {
    // `sinceStallMs` detects the end of a pause only when it is called, so call it now.
    this.#options.sinceStallMs()
    this.#listensSinceMs = this.#options.clock.monotonicMs()
  }

  /** Calls `then` when Node.js has read the end of each connection that its client has closed by now. */
  afterEnds(then: () => void): void {
    const { clock } = this.#options
    // The first call runs in this turn, and the second one after the next turn has read all connections.
    clock.after(0, () => clock.after(0, then))
  }
}
