/**
 * A token bucket that holds the tokens of one second, and may go into debt.
 *
 * @module
 */

export class Bucket {
  readonly #perSecond: number
  readonly #debtMaxMs: number
  /** The time at which the bucket is full again. */
  #fullAtMs = Number.NEGATIVE_INFINITY

  constructor(perSecond: number, debtMaxMs: number) {
    this.#perSecond = perSecond
    this.#debtMaxMs = debtMaxMs
  }

  /** Returns the time until the bucket has a token. */
  waitMs(nowMs: number): number {
    // Rounding drops the error of the sums.
    const waitMs = Math.round(this.#fullAtMs - nowMs - 1_000 + 1_000 / this.#perSecond)
    return Math.max(0, waitMs)
  }

  take(tokens: number, nowMs: number): void {
    const fullAtMs = Math.max(this.#fullAtMs, nowMs) + (tokens * 1_000) / this.#perSecond
    this.#fullAtMs = Math.min(fullAtMs, nowMs + 1_000 + this.#debtMaxMs)
  }
}
