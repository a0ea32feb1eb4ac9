/**
 * Measures for how long sampled values have stayed the same.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

export class Durations {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #values = new Map<string, { readonly value: string; readonly sinceMs: number }>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Records the present value of each key, and forgets all other keys. */
  sample(values: Iterable<readonly [key: string, value: string]>): void {
    const sinceMs = this.#clock.monotonicMs()
    const before = this.#values
    this.#values = new Map()
    for (const [key, value] of values) {
      const known = before.get(key)
      this.#values.set(key, known?.value === value ? known : { value, sinceMs })
    }
  }

  /** Returns undefined if the last sample lacked the key. */
  of(key: string): number | undefined {
    const known = this.#values.get(key)
    return known && Math.round(this.#clock.monotonicMs() - known.sinceMs)
  }
}
