/**
 * A timing wheel with slots of one second (Varghese and Lauck, "Hashed and Hierarchical
 * Timing Wheels", 1987). One flat ring is enough, since the longest ttl is a day.
 *
 * Items contain their own links. Every renewal moves an item, which then allocates nothing, and a
 * sweep only visits items that are due.
 *
 * @module
 */

const SLOT_MS = 1_000
/** A day and a half, which is more than the longest ttl. */
const SLOTS = 131_072

/** The fields of an item. Only the wheel writes them. */
export interface WheelItem<T> {
  /** Plane time, or `NOT_DUE` while the item is not in a wheel. */
  dueAtMs: number
  wheelNext: T | null
  wheelPrevious: T | null
}

export const NOT_DUE = -1

export class TimingWheel<T extends WheelItem<T>> {
  readonly #heads = new Array<T | null | undefined>(SLOTS)
  /** The first slot that was not swept completely. */
  #slot: number

  constructor(nowMs: number) {
    this.#slot = Math.floor(nowMs / SLOT_MS)
  }

  /**
   * Adds or moves an item. An overdue item is due at the next sweep. A time beyond the end of the
   * ring is reduced to its end.
   */
  schedule(item: T, dueAtMs: number): void {
    if (item.dueAtMs !== NOT_DUE) this.#unlink(item)
    const lastMs = (this.#slot + SLOTS - 1) * SLOT_MS
    item.dueAtMs = Math.min(Math.max(dueAtMs, this.#slot * SLOT_MS), lastMs)
    const index = indexOf(item.dueAtMs)
    const head = this.#heads[index] ?? null
    item.wheelNext = head
    item.wheelPrevious = null
    if (head) head.wheelPrevious = item
    this.#heads[index] = item
  }

  /** Removes an item, if the wheel contains it. */
  cancel(item: T): void {
    if (item.dueAtMs === NOT_DUE) return
    this.#unlink(item)
    item.dueAtMs = NOT_DUE
  }

  /**
   * Removes and visits the items that were due in whole seconds before `nowMs`. Visits at most
   * `limit` items, and continues at the next call.
   */
  sweep(nowMs: number, limit: number, visit: (item: T) => void): void {
    const endSlot = Math.floor(nowMs / SLOT_MS)
    let left = limit
    while (this.#slot < endSlot) {
      const index = this.#slot % SLOTS
      for (let item = this.#heads[index]; item; item = this.#heads[index]) {
        if (left === 0) return
        left -= 1
        this.cancel(item)
        visit(item)
      }
      this.#slot += 1
    }
  }

  #unlink(item: T): void {
    const { wheelNext, wheelPrevious } = item
    if (wheelNext) wheelNext.wheelPrevious = wheelPrevious
    if (wheelPrevious) wheelPrevious.wheelNext = wheelNext
    else this.#heads[indexOf(item.dueAtMs)] = wheelNext
    item.wheelNext = null
    item.wheelPrevious = null
  }
}

function indexOf(dueAtMs: number): number {
  return Math.floor(dueAtMs / SLOT_MS) % SLOTS
}
