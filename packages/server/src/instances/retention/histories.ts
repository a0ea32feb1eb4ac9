/**
 * Bounds the memory of the histories of all entries. The last events of an entry always stay, and
 * count as a part of the entry.
 *
 * @module
 */

import { SizedQueue, type MemoryHolder } from '@rollcall/runtime'
import { remember, type History, type HistoryEvent } from '../reads/history.ts'
import type { Entry } from '../table/entry.ts'
import { excessBytes, RELEASE_MAX_BYTES } from './shares.ts'
import { HISTORY_MIN, historyBytes } from './sizes.ts'

/** The slot of an entry in the queue. */
const SLOT_BYTES = 56

export class Histories implements MemoryHolder {
  /** The entries with more than `HISTORY_MIN` events, ordered by their last event. */
  readonly #long = new SizedQueue<Entry>()
  readonly #maxBytes: number
  /** The history of the entry that most recently got an event, before and after that event. */
  #lastBefore: History = []
  #lastAfter: History = []

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  get heldBytes(): number {
    return this.#long.bytes
  }

  /** Adds an event to the history of an entry. */
  add(entry: Entry, event: HistoryEvent): void {
    entry.history = this.#extend(entry.history, event)
    if (entry.history.length <= HISTORY_MIN) return
    this.#long.delete(entry)
    this.#long.set(entry, SLOT_BYTES + historyBytes(entry.history.slice(0, -HISTORY_MIN)))
    const bytes = excessBytes(this.heldBytes, this.#maxBytes)
    if (bytes > 0) this.release(bytes)
  }

  /** Drops all but the last events of an entry. */
  shorten(entry: Entry): void {
    if (this.#long.delete(entry)) entry.history = entry.history.slice(-HISTORY_MIN)
  }

  /** Shortens the histories that have not changed for the longest time. */
  release(bytes: number): void {
    for (const entry of this.#long.oldest(Math.min(bytes, RELEASE_MAX_BYTES))) this.shorten(entry)
  }

  /**
   * Entries that change together share their event, and their whole history if it was the same before.
   * That happens in a sync, in a bulk request, and when a node takes over the instances of a lost peer.
   */
  #extend(history: History, event: HistoryEvent): History {
    const last = this.#lastAfter.at(-1)
    const isSame =
      last?.atMs === event.atMs && last.event === event.event && last.detail === event.detail
    if (!isSame || history !== this.#lastBefore) {
      this.#lastBefore = history
      this.#lastAfter = remember(history, isSame ? last : event)
    }
    return this.#lastAfter
  }
}
