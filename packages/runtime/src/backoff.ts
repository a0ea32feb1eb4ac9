/**
 * Computes the delay before a retry.
 *
 * @module
 */

import type { Random } from './random.ts'

export interface DelayBounds {
  readonly firstMs: number
  readonly maxMs: number
}

export interface BackoffOptions extends DelayBounds {
  readonly random: Random
}

/** Returns `firstMs` for attempt 0, and twice as much for each further attempt, up to `maxMs`. */
export function exponentialDelayMs(attempt: number, { firstMs, maxMs }: DelayBounds): number {
  return Math.min(maxMs, firstMs * 2 ** attempt)
}

/** Exponential backoff with full jitter: each wait is random up to a doubling bound. */
export class Backoff {
  readonly #options: BackoffOptions
  #attempt = 0

  constructor(options: BackoffOptions) {
    this.#options = options
  }

  /** Returns the delay before the next retry, at least half of `firstMs`. */
  nextMs(): number {
    const { firstMs, random } = this.#options
    const bound = exponentialDelayMs(this.#attempt, this.#options)
    this.#attempt += 1
    return Math.max(firstMs / 2, bound * random())
  }

  /** Call this after a success. */
  reset(): void {
    this.#attempt = 0
  }
}
