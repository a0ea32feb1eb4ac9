/**
 * The records on the disk of a starting node. The node uses them to expand the summaries that a peer
 * sends, and merges them after the syncs. Clients never read this cache.
 *
 * Each content that a peer sends takes memory in addition to the cache. When these contents have used
 * up the spare memory, the cache releases all its records, and the node reads its files again later.
 *
 * @module
 */

import {
  isLive,
  type InstanceRecord,
  type LiveRecord,
  type StoredInstance,
} from '../record/record.ts'
import { expandSummary, fingerprintOf, type RecordSummary } from '../record/summary.ts'
import { recordBytes } from '../retention/sizes.ts'

export class DiskCache {
  /**
   * Indexes of the two lists, by the first half of the fingerprint. A signed 32-bit key needs no
   * allocation. Of two records with the same key, the peer has to send one.
   */
  readonly #indexes = new Map<number, number>()
  #secondHalves: number[] = []
  #instances: StoredInstance[] | undefined = []
  #spareBytes: number

  constructor(spareBytes: number = Infinity) {
    this.#spareBytes = spareBytes
  }

  /** All records, or undefined after the cache has released them. */
  get instances(): readonly StoredInstance[] | undefined {
    return this.#instances
  }

  /**
   * A tombstone expands no summary, since a peer's copy may have another content or date at the same
   * version. Nor does a record without a checksum, since a fingerprint does not show a damaged content.
   */
  add(stored: StoredInstance): void {
    const { key, record, doubt } = stored
    const fingerprint = isLive(record) && !doubt ? fingerprintOf(key, record) : undefined
    if (fingerprint) this.#indexes.set(fingerprint[0] | 0, this.#secondHalves.length)
    this.#secondHalves.push(fingerprint?.[1] ?? 0)
    this.#instances?.push(stored)
  }

  /** Returns the peer's record, or undefined if the cache does not have its content. */
  expand(summary: RecordSummary): StoredInstance | undefined {
    const [first, second] = summary.fingerprint
    const at = this.#indexes.get(first | 0)
    const stored = at !== undefined && this.#secondHalves[at] === second && this.#instances?.[at]
    if (!stored) return undefined
    return { key: stored.key, record: expandSummary(summary, stored.record as LiveRecord) }
  }

  /** Counts a record that a peer has sent whole. */
  received(record: InstanceRecord): void {
    if (!record.content || !this.#instances) return
    this.#spareBytes -= recordBytes(record)
    if (this.#spareBytes >= 0) return
    this.#instances = undefined
    this.#secondHalves = []
    this.#indexes.clear()
  }
}
