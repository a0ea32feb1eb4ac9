/**
 * Chooses how many entries a long read requests at a time. Does no I/O.
 *
 * etcd limits a response only by its number of entries. On a slow link, or if large values follow
 * small ones, a chunk can exceed the timeout at every attempt. The read then continues with a
 * single entry, and lets its chunks grow to a smaller size than before.
 *
 * @module
 */

import { RANGE_BYTES } from '../../catalog/engine/limits.ts'

/** Size of the first chunk, before the size of the entries is known. */
export const FIRST_CHUNK = 32
const CHUNK_MAX = 5_000
const TARGET_MIN_BYTES = 256 * 1_024
const SHRINK_BY = 4

export class ChunkSize {
  #limit = FIRST_CHUNK
  #targetBytes: number = RANGE_BYTES
  #hasFailed = false

  /** The number of entries for the next request. */
  get limit(): number {
    return this.#limit
  }

  /** Records a chunk that has arrived and is not empty. */
  received({ entries, bytes }: { readonly entries: number; readonly bytes: number }): void {
    const fitting = Math.max(1, Math.floor((this.#targetBytes * entries) / bytes))
    this.#limit = Math.min(fitting, CHUNK_MAX)
    if (this.#hasFailed) this.#limit = Math.min(this.#limit, 2 * entries)
  }

  /** Records a chunk that has not arrived. Returns false if no smaller chunk is possible. */
  shrink(): boolean {
    if (this.#limit === 1) return false
    this.#limit = 1
    this.#targetBytes = Math.max(TARGET_MIN_BYTES, this.#targetBytes / SHRINK_BY)
    this.#hasFailed = true
    return true
  }
}
