/**
 * A sleep that can be interrupted.
 *
 * @module
 */

import { LinkedSignal, type Clock } from '@rollcall/runtime'

/** Wakes a single waiter. A ring without a waiter ends the next wait at once. */
export class Bell {
  #rung = false
  #wake: (() => void) | undefined

  ring(): void {
    this.#rung = true
    this.#wake?.()
  }

  /** Resolves after `ms`, at a ring, or when `signal` aborts. */
  async wait(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
    if (!this.#rung) {
      const waking = new LinkedSignal(signal)
      this.#wake = () => {
        waking.abort()
      }
      await clock.sleep(ms, waking.signal)
      this.#wake = undefined
      waking.release()
    }
    this.#rung = false
  }
}
