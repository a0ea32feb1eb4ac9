/**
 * Decides when the raft log of a member takes too much memory. Pure.
 *
 * etcd limits the log only by its number of entries, and does not report its size. Each entry that
 * writes a value also adds a revision to the database, so the growth of the database is the estimate.
 *
 * @module
 */

import type { LogLimits } from './memory-settings.ts'

export interface LogPosition {
  readonly raftIndex: number
  /** Of the database. */
  readonly usedBytes: number
}

export class LogBudget {
  /** The growth between two measurements, with the index of the second one. */
  readonly #growths: { readonly raftIndex: number; readonly bytes: number }[] = []
  #bytes = 0
  #usedBytes = Number.POSITIVE_INFINITY

  /** Records a measurement, and returns whether the entries in memory exceed the limit. */
  note({ raftIndex, usedBytes }: LogPosition, { entries, maxBytes }: LogLimits): boolean {
    const bytes = usedBytes - this.#usedBytes
    this.#usedBytes = usedBytes
    if (bytes > 0) {
      this.#growths.push({ raftIndex, bytes })
      this.#bytes += bytes
    }
    while (this.#growths[0] && this.#growths[0].raftIndex + entries <= raftIndex) {
      this.#bytes -= this.#growths[0].bytes
      this.#growths.shift()
    }
    return this.#bytes > maxBytes
  }
}
