/**
 * One run of a check: what waits for it, and what must be closed when its time is up.
 *
 * @module
 */

/** Cheaper than an `AbortController`, which matters at a thousand checks a second. */
export class Attempt {
  readonly #release: () => void
  readonly #closers = new Set<(error: Error) => void>()
  #error: Error | undefined
  #isFinished = false

  /** `release` is called when the result is known and everything is closed. */
  constructor(release: () => void) {
    this.#release = release
  }

  /** Calls `close` if the attempt is broken off before `thing` has closed. */
  hold(thing: NodeJS.EventEmitter, close: () => void): void {
    this.#closers.add(close)
    thing.once('close', () => this.#drop(close))
  }

  /** Like `new Promise`, but rejects when the attempt is broken off. */
  wait<T>(
    begin: (resolve: (value: T) => void, reject: (error: Error) => void) => void,
  ): Promise<T> {
    if (this.#error) return Promise.reject(this.#error)
    let close: (error: Error) => void
    return new Promise<T>((resolve, reject) => {
      this.#closers.add((close = reject))
      begin(resolve, reject)
    }).finally(() => this.#drop(close))
  }

  /** The result is known. A connection that is still closing keeps the time limit. */
  finish(): void {
    this.#isFinished = true
    if (this.#closers.size === 0) this.#release()
  }

  breakOff(error: Error): void {
    this.#error ??= error
    for (const close of this.#closers) close(error)
  }

  #drop(close: (error: Error) => void): void {
    this.#closers.delete(close)
    if (this.#isFinished) this.finish()
  }
}
