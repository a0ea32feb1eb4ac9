/**
 * The ways to wait. Code waits for a time with `clock.sleep`, or with `pause` if nothing can abort
 * the wait; for a call from elsewhere with `deferred`; and for either of the two with `within`, or
 * in a loop with a `Bell`.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import { LinkedSignal } from './linked-signal.ts'

/**
 * Resolves after `ms`; with 0, in the next turn of the event loop. Unlike `sleep`, it adds no listener
 * to a signal, so any number of callers can wait: Node.js warns after ten listeners.
 */
export function pause(clock: Pick<Clock, 'after'>, ms: number): Promise<void> {
  return new Promise((resolve) => {
    clock.after(ms, resolve)
  })
}

export interface Deferred<T> {
  readonly promise: Promise<T>
  readonly resolve: (value: T) => void
}

/** Returns a promise and the function that resolves it. Node.js 20 has no `Promise.withResolvers`. */
export function deferred<T = void>(): Deferred<T> {
  let resolve!: (value: T) => void
  const promise = new Promise<T>((settle) => (resolve = settle))
  return { promise, resolve }
}

export interface TimeLimit {
  readonly clock: Pick<Clock, 'after'>
  readonly ms: number
  /** With `background`, the timer does not keep the process alive. */
  readonly kind?: 'background'
}

/** Settles like `work`, or resolves to undefined at the time limit. The work then continues. */
export function within<T>(
  work: Promise<T>,
  { clock, ms, kind }: TimeLimit,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(ms, () => resolve(undefined), kind)
    work.finally(cancel).then(resolve, reject)
  })
}

/** Resolves when the signal aborts, or at once if it has aborted. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

/** Spares the stack trace of a default reason. The annotation lets the SDK for browsers omit it. */
const RUNG = /* @__PURE__ */ new Error('The bell has rung.')

/** Ends the sleep of a single loop early. A ring between two sleeps ends the next one at once. */
export class Bell {
  #hasRung = false
  #wake: (() => void) | undefined

  ring(): void {
    this.#hasRung = true
    this.#wake?.()
  }

  /** Resolves after `ms`, at a ring, or when `signal` aborts. */
  async wait(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
    if (!this.#hasRung) {
      using waking = new LinkedSignal(signal)
      this.#wake = () => waking.abort(RUNG)
      await clock.sleep(ms, waking.signal)
      this.#wake = undefined
    }
    this.#hasRung = false
  }
}
