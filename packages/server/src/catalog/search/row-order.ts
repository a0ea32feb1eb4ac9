/**
 * The order of search results, which cursors refer to. Each row has a *place*: a number computed
 * from a hash of its id, and then of its namespace and type. A place is therefore the same on every
 * node and after every restart, and does not change when a namespace is renamed. It does not depend
 * on the row's content, so matches are spread evenly over all places.
 *
 * If two rows hash to the same number, the row that was added first gets that place. With half a
 * million rows, this happens in about one catalog in a thousand.
 *
 * @module
 */

import type { ResourceRow } from '../resources/resource-record.ts'
import { ChunkedMap, type Entries } from './chunked-map.ts'
import { numbersBelow } from './lower-bound.ts'

/** The bits that namespace and type determine. The id determines the 32 bits above. */
const WHERE_BITS = 20

/** An odd number with evenly distributed bits. */
const ODD = 0x9e_37_79_b1

/** All rows, sorted by place. */
export class RowOrder {
  readonly #rows = new ChunkedMap<number, ResourceRow>(numbersBelow)
  readonly #numberOf: (row: ResourceRow) => number
  /** The places of rows whose number was already taken by another row. */
  readonly #displaced = new Map<ResourceRow, number>()

  constructor(numberOf: (row: ResourceRow) => number = rowNumber) {
    this.#numberOf = numberOf
  }

  get size(): number {
    return this.#rows.size
  }

  /** Gives a row the first free place at or after its number, and returns that place. */
  add(row: ResourceRow): number {
    const number = this.#numberOf(row)
    let place = number
    while (this.#rows.getOrAdd(place, row) !== row) place += 1
    if (place !== number) this.#displaced.set(row, place)
    return place
  }

  /** Replaces a row by another with the same number. */
  replace(row: ResourceRow, before: ResourceRow): number {
    const place = this.placeOf(before)
    if (this.#displaced.delete(before)) this.#displaced.set(row, place)
    this.#rows.replace(place, row)
    return place
  }

  haveSameNumber(one: ResourceRow, other: ResourceRow): boolean {
    return this.#numberOf(one) === this.#numberOf(other)
  }

  remove(row: ResourceRow): void {
    this.#rows.delete(this.placeOf(row))
    this.#displaced.delete(row)
  }

  /**
   * Returns a displaced row whose number equals a place that has become free. This happens when a
   * row's key changes, since the new row is added before the old row is deleted.
   */
  displacedFrom(place: number): ResourceRow | undefined {
    if (this.#displaced.size === 0) return undefined
    for (const row of this.#displaced.keys()) if (this.#numberOf(row) === place) return row
    return undefined
  }

  placeOf(row: ResourceRow): number {
    return this.#displaced.get(row) ?? this.#numberOf(row)
  }

  rowAt(place: number): ResourceRow | undefined {
    return this.#rows.get(place)
  }

  /** Returns the first `count` rows with their places, starting with `from`. */
  take(from: number, count: number): Entries<number, ResourceRow> {
    return this.#rows.take(from, count)
  }
}

/** Returns an integer below 2^52. */
export function rowNumber({ id, nsId, type }: ResourceRow): number {
  const ofId = mix(0, id)
  const where = mix(mix(ofId, nsId), type) >>> (32 - WHERE_BITS)
  return (ofId >>> 0) * 2 ** WHERE_BITS + where
}

/** Hashes a text to 32 bits. */
function mix(start: number, text: string): number {
  let bits = start ^ text.length
  for (let at = 0; at < text.length; at += 1) {
    bits = Math.imul(bits ^ text.charCodeAt(at), ODD)
    bits ^= bits >>> 15
  }
  return Math.imul(bits ^ (bits >>> 13), ODD)
}
