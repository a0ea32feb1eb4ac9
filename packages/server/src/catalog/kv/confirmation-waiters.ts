/**
 * Waits until a node that has lost its majority can confirm again that its view is current.
 *
 * @module
 */

import { inSlices, type Clock } from '@rollcall/runtime'

export interface ConfirmationOptions {
  /**
   * Resolves to true if the view has every write that was acknowledged before the call. Never
   * rejects.
   */
  readonly confirm: () => Promise<boolean>
  readonly clock: Clock
  readonly stopping: AbortSignal
}

interface Waiter {
  readonly listener: () => void
}

const RETRY_EVERY_MS = 500

/** All waiters share one attempt at a time. Without waiters, there are no attempts. */
export class ConfirmationWaiters {
  readonly #options: ConfirmationOptions
  readonly #waiters = new Set<Waiter>()
  #isRetrying = false

  constructor(options: ConfirmationOptions) {
    this.#options = options
  }

  /** Calls `listener` once, after the next successful attempt. Returns a function that cancels the call. */
  add(listener: () => void): () => void {
    const waiter: Waiter = { listener }
    this.#waiters.add(waiter)
    if (!this.#isRetrying) void this.#retry()
    return () => void this.#waiters.delete(waiter)
  }

  async #retry(): Promise<void> {
    const { confirm, clock, stopping } = this.#options
    this.#isRetrying = true
    while ((await clock.sleep(RETRY_EVERY_MS, stopping)) && this.#waiters.size > 0) {
      // A waiter that arrives during the attempt may know of a write that the attempt misses.
      const covered = [...this.#waiters]
      if (!(await confirm())) continue
      await inSlices(clock, covered, (waiter) => {
        if (this.#waiters.delete(waiter)) waiter.listener()
      })
    }
    this.#isRetrying = false
  }
}
