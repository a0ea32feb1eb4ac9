import { ChunkedMap } from './chunked-map.ts'
import { textsBelow } from './lower-bound.ts'
import { PlaceSet } from './place-set.ts'

/** Stored instead of a place if the value has several rows. */
const SEVERAL = -1

/** Stored instead of a place if the slot is free. */
const FREE = -2

/**
 * The distinct values of a property, and the places of their rows. Values are found by text in
 * sorted order, and by slot. Slots are in the order of insertion, which is close to the order in
 * memory, so reading all values by slot is five times as fast.
 */
export class ValueTable {
  readonly #slots = new ChunkedMap<string, number>(textsBelow)
  readonly #texts: string[] = []
  /** The place of the only row of a value. Nearly every value has one row. */
  readonly #places: number[] = []
  /** By slot: the places of values that have had several rows. */
  readonly #shared = new Map<number, PlaceSet>()
  readonly #free: number[] = []

  /** The number of values. */
  get size(): number {
    return this.#slots.size
  }

  /** All slots are below this number. A value keeps its slot. */
  get slots(): number {
    return this.#texts.length
  }

  add(text: string, place: number): void {
    const free = this.#free.at(-1) ?? this.#texts.length
    const slot = this.#slots.getOrAdd(text, free)
    const known = this.placeAt(slot)
    if (known === FREE) {
      if (slot < this.#texts.length) this.#free.pop()
      this.#texts[slot] = text
      this.#places[slot] = place
    } else if (known === SEVERAL) this.#shared.get(slot)?.add(place)
    else if (known !== place) {
      const places = new PlaceSet()
      places.add(known)
      places.add(place)
      this.#shared.set(slot, places)
      this.#places[slot] = SEVERAL
    }
  }

  remove(text: string, place: number): void {
    const slot = this.#slots.get(text)
    if (slot === undefined) return
    const shared = this.#shared.get(slot)
    shared?.delete(place)
    if (shared ? shared.size > 0 : this.#places[slot] !== place) return
    this.#shared.delete(slot)
    this.#slots.delete(text)
    this.#texts[slot] = ''
    this.#places[slot] = FREE
    this.#free.push(slot)
  }

  /** Returns undefined if no row has the value. */
  slotOf(text: string): number | undefined {
    return this.#slots.get(text)
  }

  textAt(slot: number): string {
    return this.#texts[slot] ?? ''
  }

  /**
   * Returns the place of the only row of a value. Negative if there may be several, or if the slot
   * is free.
   */
  placeAt(slot: number): number {
    return this.#places[slot] ?? FREE
  }

  /** Returns the places of a value that may have several rows. */
  sharedAt(slot: number): PlaceSet | undefined {
    return this.#places[slot] === SEVERAL ? this.#shared.get(slot) : undefined
  }

  /** Returns the number of rows with a value. */
  countOf(text: string): number {
    const slot = this.#slots.get(text)
    return slot === undefined ? 0 : (this.#shared.get(slot)?.size ?? 1)
  }

  /** Returns the first `count` values with their slots, starting with `from`. */
  take(from: string, count: number): { readonly texts: string[]; readonly slots: number[] } {
    const { keys, values } = this.#slots.take(from, count)
    return { texts: keys, slots: values }
  }

  /** Counts the values with a prefix. Uses binary search, so it tests only a few values. */
  countOfPrefix(text: string): number {
    return this.#slots.countWhile(text, (value) => value.startsWith(text))
  }
}
