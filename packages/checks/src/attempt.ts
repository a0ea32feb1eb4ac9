/**
 * One run of a check: its pending waits, and the resources to close when it times out.
 *
 * @module
 */

/**
 * Cancels one run of a check. Cheaper than an `AbortController`, which matters at a thousand checks
 * a second.
 */
export class Attempt {
  readonly #release: () => void
  readonly #closers = new Set<(error: Error) => void>()
  #error: Error | undefined
  #isFinished = false

  /** `release` is called when the result is known and everything is closed. */
  constructor(release: () => void) {
    this.#release = release
  }

  /** Calls `close` if the attempt is aborted before `thing` has closed. */
  own(thing: NodeJS.EventEmitter, close: () => void): void {
    this.#closers.add(close)
    thing.once('close', () => this.#drop(close))
  }

  /** Like `new Promise`, but rejects when the attempt is aborted. */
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

  /**
   * Call this when the result is known. The timeout still applies to a connection that is closing.
   */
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
