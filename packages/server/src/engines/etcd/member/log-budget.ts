/**
 * Decides when a member's raft log takes too much memory. Does no I/O.
 *
 * etcd limits the log only by its number of entries, and does not report its size. Each entry that
 * writes a value also adds a revision to the database, so the database's growth serves as the
 * estimate.
 *
 * @module
 */

import type { LogLimits } from './memory-settings.ts'

export interface LogPosition {
  readonly raftIndex: number
  /** The bytes in use in the database. */
  readonly usedBytes: number
}

export class LogBudget {
  /** The growth between each two measurements, with the raft index of the later measurement. */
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
