import { inLine, Slices, type Clock } from '@rollcall/runtime'
import type { ResourceIndex, ResourceRow } from '../resources/resource-record.ts'
import { InvertedIndex } from './inverted-index.ts'

/** The cost of indexing a change, in steps of a search. */
export const STEPS_PER_CHANGE = 16
/**
 * Applied changes are removed from the list once there are this many, and they make up half of the
 * list.
 */
const FORGET_FROM = 4_096

interface Change {
  /** The row after the change. Undefined if the row was deleted. */
  readonly row: ResourceRow | undefined
  readonly before: ResourceRow | undefined
}

/**
 * The search index, which may lag slightly behind the rows. Indexing a row takes as long as all
 * other work on that row, and one revision may change thousands of rows. So the index applies
 * changes in time slices, and a search applies the remaining changes before it starts.
 */
export class SearchIndex implements ResourceIndex {
  readonly index: InvertedIndex
  readonly #clock: Clock | undefined
  #changes: Change[] = []
  #done = 0
  #isWorking = false

  /** Without a clock, only searches apply changes. */
  constructor(clock?: Clock, index = new InvertedIndex()) {
    this.#clock = clock
    this.index = index
  }

  /** The number of changes that are not indexed yet. */
  get behind(): number {
    return this.#changes.length - this.#done
  }

  put(row: ResourceRow, before: ResourceRow | undefined): void {
    this.#add({ row, before })
  }

  delete(row: ResourceRow): void {
    this.#add({ row: undefined, before: row })
  }

  /** Applies the oldest change. Returns false if there is none. */
  takeOver(): boolean {
    const change = this.#changes[this.#done]
    if (!change) return false
    this.#done += 1
    if (this.#done === this.#changes.length) {
      this.#changes = []
      this.#done = 0
    } else if (this.#done >= FORGET_FROM && this.#done * 2 >= this.#changes.length) {
      this.#changes = this.#changes.slice(this.#done)
      this.#done = 0
    }
    const { row, before } = change
    if (row) this.index.put(row, before)
    else if (before) this.index.delete(before)
    return true
  }

  #add(change: Change): void {
    this.#changes.push(change)
    if (!this.#clock || this.#isWorking) return
    this.#isWorking = true
    this.#later(this.#clock)
  }

  #later(clock: Clock): void {
    inLine(clock, () => {
      const slices = new Slices(clock)
      while (this.takeOver()) {
        if (!slices.isOver(STEPS_PER_CHANGE)) continue
        this.#later(clock)
        return
      }
      this.#isWorking = false
    })
  }
}
