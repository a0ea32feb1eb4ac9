/**
 * The live records on the disk of a starting node, by their fingerprint. The node uses them to expand
 * the summaries that a peer sends. Clients never read this cache.
 *
 * @module
 */

import { isLive, type LiveRecord, type StoredInstance } from '../record/record.ts'
import { expandSummary, fingerprintOf, type RecordSummary } from '../record/summary.ts'

export class DiskCache {
  /**
   * Indexes of the two lists, by the first half of the fingerprint. A signed 32-bit key needs no
   * allocation. Of two records with the same key, the peer has to send one.
   */
  readonly #indexes = new Map<number, number>()
  readonly #secondHalves: number[] = []
  readonly #instances: StoredInstance[] = []

  /**
   * Ignores a tombstone, since a peer's copy may have another content or date at the same version. Also
   * ignores an unverified record, since a fingerprint does not show a damaged content.
   */
  add(stored: StoredInstance): void {
    if (!isLive(stored.record) || stored.doubt) return
    const [first, second] = fingerprintOf(stored.key, stored.record)
    this.#indexes.set(first | 0, this.#instances.length)
    this.#secondHalves.push(second)
    this.#instances.push(stored)
  }

  /** Returns the peer's record, or undefined if the disk does not have its content. */
  expand(summary: RecordSummary): StoredInstance | undefined {
    const [first, second] = summary.fingerprint
    const at = this.#indexes.get(first | 0)
    const stored = at !== undefined && this.#secondHalves[at] === second && this.#instances[at]
    if (!stored) return undefined
    return { key: stored.key, record: expandSummary(summary, stored.record as LiveRecord) }
  }
}
