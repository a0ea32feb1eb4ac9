/**
 * Counts the queries of each source in the current second.
 *
 * @module
 */

const WINDOW_MS = 1_000
/** Further sources share one count, since the source of a UDP packet can be forged. */
const SOURCES_MAX = 65_536
const OTHERS = ''

export class QueryRate {
  readonly #counts = new Map<string, number>()
  #untilMs = -Infinity

  /** Counts a query, and returns its number in this second. */
  count(source: string, nowMs: number): number {
    if (nowMs >= this.#untilMs) {
      this.#counts.clear()
      this.#untilMs = nowMs + WINDOW_MS
    }
    const key = this.#counts.size < SOURCES_MAX || this.#counts.has(source) ? source : OTHERS
    const count = (this.#counts.get(key) ?? 0) + 1
    this.#counts.set(key, count)
    return count
  }
}
