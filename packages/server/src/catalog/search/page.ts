import type { ResourceRow } from '../resources/resource-record.ts'
import { numbersBelow } from './lower-bound.ts'

/**
 * Collects one page of results: of all rows that are added, it keeps those with the lowest places
 * (positions in the result order). It keeps one row more than requested, which shows whether there
 * is another page.
 */
export class HitCollector {
  readonly #after: number
  readonly #limit: number
  /** The places of the collected rows, sorted. */
  readonly #places: number[] = []
  /** The row for each place. */
  readonly #rows: ResourceRow[] = []

  /** The page contains rows after the place `after`. */
  constructor(after: number, limit: number) {
    this.#after = after
    this.#limit = limit
  }

  /** The first place that the page may contain. */
  get from(): number {
    return this.#after + 1
  }

  /** The rows of the page so far. */
  get rows(): readonly ResourceRow[] {
    return this.#rows
  }

  /**
   * Whether the page accepts a row at this place. If the page is too full for it, no later place is
   * accepted either.
   */
  takes(place: number): boolean {
    if (place <= this.#after) return false
    return place <= (this.#places[this.#limit] ?? Number.POSITIVE_INFINITY)
  }

  add(place: number, row: ResourceRow): void {
    if (!this.takes(place)) return
    const at = numbersBelow(this.#places, place)
    if (at === this.#places.length) {
      this.#places.push(place)
      this.#rows.push(row)
    } else if (this.#places[at] === place) {
      this.#rows[at] = row
    } else {
      this.#places.splice(at, 0, place)
      this.#rows.splice(at, 0, row)
    }
    if (this.#places.length <= this.#limit + 1) return
    this.#places.pop()
    this.#rows.pop()
  }

  /**
   * Returns the rows that still match, and the place where the next page starts. If some rows are
   * gone, the page is shorter, because rows after its last place are unknown.
   */
  close(isHit: (place: number, row: ResourceRow) => boolean): {
    readonly rows: readonly ResourceRow[]
    readonly next: number | undefined
  } {
    const rows = this.#rows.filter((row, at) => isHit(this.#places[at] as number, row))
    if (rows.length <= this.#limit) return { rows, next: this.#places[this.#limit] }
    rows.pop()
    return { rows, next: this.#places[this.#limit - 1] }
  }
}
