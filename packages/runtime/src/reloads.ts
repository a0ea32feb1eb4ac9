/**
 * Requests to reload files and rules immediately, such as those that SIGHUP triggers.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import { LinkedSignal } from './linked-signal.ts'

export class Reloads {
  #next = new AbortController()

  /** Aborts at the next request. */
  get next(): AbortSignal {
    return this.#next.signal
  }

  request(): void {
    const due = this.#next
    this.#next = new AbortController()
    due.abort()
  }
}

/**
 * The sleeps of one polling loop. A reload interrupts the current sleep. If the reload arrives
 * between two sleeps, it interrupts the next.
 */
export class Pauses {
  /** Whether a reload has ended the last pause. */
  isReload = false
  readonly #clock: Pick<Clock, 'sleep'>
  readonly #reloads: Reloads | undefined
  #next: AbortSignal | undefined

  constructor(clock: Pick<Clock, 'sleep'>, reloads: Reloads | undefined) {
    this.#clock = clock
    this.#reloads = reloads
    this.#next = reloads?.next
  }

  /** Resolves to false if `signal` has aborted. */
  async sleep(ms: number, signal: AbortSignal): Promise<boolean> {
    using pause = new LinkedSignal(signal, this.#next)
    await this.#clock.sleep(ms, pause.signal)
    this.isReload = this.#next?.aborted === true
    this.#next = this.#reloads?.next
    return !signal.aborted
  }
}
