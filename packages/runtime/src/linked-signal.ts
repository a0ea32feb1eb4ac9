/**
 * Combines several abort signals and a timeout.
 *
 * `AbortSignal.any` has two faults in Node 20. It holds its sources weakly, so a source from
 * `AbortSignal.timeout` is collected and never fires. And each result leaves an entry in its
 * sources, so a long-lived source grows with every request.
 *
 * @module
 */

import { isError } from './errors.ts'

import type { Clock } from './clock.ts'

/**
 * The linked signals of each source. They share one listener, because Node.js warns at a signal's
 * eleventh listener, and searches all listeners whenever one is added.
 */
const LINKS = new WeakMap<AbortSignal, Set<LinkedSignal>>()

/** A signal that aborts when any of its sources aborts. Its creator must release it. */
export class LinkedSignal implements Disposable {
  readonly #controller = new AbortController()
  readonly #sources: readonly AbortSignal[]
  #stopTimer = () => {}
  /**
   * The `reject` functions of pending races. Cheaper than adding an abort listener for each race.
   */
  readonly #racing: ((reason: Error) => void)[] = []

  constructor(...sources: readonly (AbortSignal | undefined)[]) {
    this.#sources = sources.filter((source) => source !== undefined)
    for (const source of this.#sources) {
      if (source.aborted) this.abort(source.reason)
      else link(source, this)
    }
  }

  get signal(): AbortSignal {
    return this.#controller.signal
  }

  abort(reason?: unknown): void {
    this.#controller.abort(reason)
    for (const reject of this.#racing.splice(0)) reject(reasonOf(this.signal))
  }

  /**
   * Aborts with `reason` after `ms`. Replaces an earlier limit. If `reason` is a function, the
   * error is created only when it is needed.
   */
  limit(clock: Clock, ms: number, reason: Error | (() => Error)): void {
    this.lift()
    this.#stopTimer = clock.after(ms, () => {
      this.abort(typeof reason === 'function' ? reason() : reason)
    })
  }

  /** Removes the time limit. */
  lift(): void {
    this.#stopTimer()
  }

  /** Settles like `work`, but rejects at once when the signal aborts, even if `work` ignores it. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      work.then(resolve, reject)
      // Work that has already settled wins.
      if (this.signal.aborted) queueMicrotask(() => reject(reasonOf(this.signal)))
      else this.#racing.push(reject)
    })
  }

  /** Removes the listeners and the timer. */
  release(): void {
    this.lift()
    for (const source of this.#sources) unlink(source, this)
  }

  [Symbol.dispose](): void {
    this.release()
  }
}

function link(source: AbortSignal, linked: LinkedSignal): void {
  const links = LINKS.get(source) ?? new Set()
  if (links.size === 0) source.addEventListener('abort', abortLinks)
  LINKS.set(source, links.add(linked))
}

function unlink(source: AbortSignal, linked: LinkedSignal): void {
  const links = LINKS.get(source)
  links?.delete(linked)
  if (links?.size === 0) source.removeEventListener('abort', abortLinks)
}

function abortLinks(event: Event): void {
  const source = event.target as AbortSignal
  for (const linked of LINKS.get(source) ?? []) linked.abort(source.reason)
}

/** Returns the reason of an abort as an error. */
export function reasonOf(signal: AbortSignal): Error {
  const reason: unknown = signal.reason
  return isError(reason) ? reason : new Error(String(reason))
}
