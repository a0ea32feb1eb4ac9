/**
 * Limits the lines that a fetcher has read and not stored yet. The rest waits in the logs of the
 * machines.
 *
 * @module
 */

import { LinkedSignal } from '@rollcall/runtime'

/**
 * While the store is unreachable, a fetcher keeps reading up to this many lines, since a machine
 * may stop in the meantime.
 */
const LINES_MAX = 300_000
const LARGE_PAGES_MAX = 16

export class Backlog {
  lines = 0
  #largePages = 0
  readonly #waiting = new Set<() => void>()

  get isFull(): boolean {
    return this.lines >= LINES_MAX
  }

  /**
   * Runs `work`, which reads and stores a large page, once fewer than `LARGE_PAGES_MAX` are in
   * progress. Rejects if `signal` aborts while it waits.
   */
  async withLargePage<Result>(signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
    if (this.#largePages < LARGE_PAGES_MAX) this.#largePages += 1
    else await this.#turn(signal)
    try {
      return await work()
    } finally {
      this.#passOn()
    }
  }

  async #turn(signal: AbortSignal): Promise<void> {
    using linked = new LinkedSignal(signal)
    const turn = new Promise<void>((begin) => this.#waiting.add(begin))
    await linked.race(turn).catch((error: unknown) => {
      void turn.then(() => this.#passOn())
      throw error
    })
  }

  #passOn(): void {
    const [begin] = this.#waiting
    if (!begin) this.#largePages -= 1
    else if (this.#waiting.delete(begin)) begin()
  }
}
