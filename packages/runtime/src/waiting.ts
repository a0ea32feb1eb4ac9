/**
 * Helpers for waiting. To wait for a time, use `clock.sleep`, or `pause` if nothing can abort the
 * wait. To wait for a call from elsewhere, use `deferred`. To wait for whichever comes first, use
 * `within`, or a `Bell` in a loop.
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

/**
 * A shared abort reason, which saves the stack trace of a default reason. The annotation lets
 * bundlers omit it from the browser SDK.
 */
const RUNG = /* @__PURE__ */ new Error('The bell has rung.')

/**
 * Wakes a single sleeping loop early. If the bell rings between two waits, the next wait returns
 * immediately.
 */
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
