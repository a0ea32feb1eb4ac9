/**
 * The ways to wait. Code waits for a time with `clock.sleep`, or with `pause` if nothing can abort
 * the wait; for a call from elsewhere with `deferred`; and for either of the two with `within`.
 *
 * @module
 */

import type { Clock } from './clock.ts'

/** Resolves after `ms`. With 0, it resolves in the next turn of the event loop. */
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
