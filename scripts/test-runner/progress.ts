/**
 * Shows that a long run is still working, without a line for each step.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

const REPORT_EVERY_MS = 15_000

export class Progress {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #print: (line: string) => void
  #printedAtMs: number

  constructor(clock: Pick<Clock, 'monotonicMs'>, print: (line: string) => void) {
    this.#clock = clock
    this.#print = print
    this.#printedAtMs = clock.monotonicMs()
  }

  /** Prints the current step, unless the previous line is recent. */
  report(step: string): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#printedAtMs < REPORT_EVERY_MS) return
    this.#printedAtMs = nowMs
    this.#print(step)
  }
}
