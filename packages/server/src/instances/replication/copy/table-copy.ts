/**
 * Requests the table of a peer for a starting node. If the node has records on its disk, the peer sends
 * summaries, and whole records only for the summaries that the node cannot expand. Expanding a summary
 * gives the peer's record, so the disk cannot change the result.
 *
 * A digest sync follows, so a copy may miss records or end early.
 *
 * @module
 */

import type { DiskCache } from '../../loading/disk-cache.ts'
import type { CopyMessage, CopyPageMessage, ShippedRecord } from '../wire/messages.ts'

export class TableCopy {
  readonly #cache: DiskCache | undefined
  #request: CopyMessage

  /** `inc` is the incarnation of this node. */
  constructor(inc: number, cache: DiskCache | undefined) {
    this.#cache = cache
    this.#request = { kind: 'copy', inc, page: 1, wantsSummaries: this.#hasRecords, missing: [] }
  }

  /** The request for the next page. */
  get request(): CopyMessage {
    return this.#request
  }

  /** Returns the records of the next page, or undefined for any other page. */
  take({ inc, page, items }: CopyPageMessage): ShippedRecord[] | undefined {
    if (inc !== this.#request.inc || page !== this.#request.page) return undefined
    const records: ShippedRecord[] = []
    const missing: number[] = []
    for (const [at, item] of items.entries()) {
      const found = 'summary' in item ? this.#cache?.expand(item.summary) : item
      if (found) records.push({ key: found.key, record: found.record, orphan: item.orphan })
      else missing.push(at)
    }
    this.#request = { ...this.#request, page: page + 1, wantsSummaries: this.#hasRecords, missing }
    return records
  }

  get #hasRecords(): boolean {
    return this.#cache?.instances !== undefined
  }
}
