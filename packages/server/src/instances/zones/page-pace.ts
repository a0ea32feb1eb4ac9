/**
 * Adapts the page size of a stream to the speed of the link to its follower.
 *
 * A follower repeats its request after 1.5 s, and leaves a source that is silent for 3.5 s. It
 * cannot see that a page is still arriving. On a slow link, a full-size page would therefore never
 * complete, and each repeated request would queue another copy of the page.
 *
 * @module
 */

import { BATCH_BYTES } from '../replication/constants.ts'

/** The slowest link that works: 160 kbit/s. */
const SLOWEST_BYTES_PER_MS = 20
/** The minimum page size, which takes 2.5 s on the slowest link. */
const PAGE_MIN_BYTES = 50_000
/** Pages double while a page of twice the size would still arrive within `SLOW_MS`. */
const SLOW_MS = 2_500
/** A page counts as in transit for at most this long, which is half of `SYNC_SILENT_MS`. */
const IN_TRANSIT_MAX_MS = 5_000

export class PagePace {
  #maxBytes = PAGE_MIN_BYTES
  #last = { bytes: 0, sentAtMs: 0 }

  /** The approximate size at which the next page ends. */
  get maxBytes(): number {
    return this.#maxBytes
  }

  /** Notes that a page was sent, for the first time or again. */
  sent(bytes: number, nowMs: number): void {
    this.#last = { bytes, sentAtMs: nowMs }
  }

  /** Whether the last page may still be on its way, so that a repeated request needs no answer. */
  isInTransit(nowMs: number): boolean {
    const { bytes, sentAtMs } = this.#last
    return nowMs - sentAtMs < Math.min(bytes / SLOWEST_BYTES_PER_MS, IN_TRANSIT_MAX_MS)
  }

  /** Notes that the follower has acknowledged the last page. */
  acknowledged(nowMs: number): void {
    const { bytes, sentAtMs } = this.#last
    const tookMs = nowMs - sentAtMs
    if (tookMs > SLOW_MS) this.#maxBytes = Math.max(PAGE_MIN_BYTES, this.#maxBytes / 2)
    else if (2 * tookMs <= SLOW_MS) {
      // A small page says nothing about the time that a large one would take.
      this.#maxBytes = Math.min(BATCH_BYTES, Math.max(this.#maxBytes, 2 * bytes))
    }
  }
}
