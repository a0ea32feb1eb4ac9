import { getOrAdd, Listeners } from '@rollcall/runtime'
import type { Properties, ResourceIndex, ResourceRow } from '../resources/resource-record.ts'
import { RowOrder } from './row-order.ts'
import { ValueTable } from './value-table.ts'

/** The property name that refers to a resource's id in searches. */
export const ID_KEY = '_id'

/** Is called for every row that is added or replaced. */
export type RowObserver = (row: ResourceRow) => void

/** An index from each value of each property to its rows. It shares the strings of the view. */
export class InvertedIndex implements ResourceIndex {
  readonly order: RowOrder
  readonly #tables = new Map<string, ValueTable>()
  readonly #observers = new Listeners<[row: ResourceRow]>()

  constructor(order = new RowOrder()) {
    this.order = order
  }

  /** Returns the names of all properties, including `_id`. */
  keys(): Iterable<string> {
    return this.#tables.keys()
  }

  /** Returns undefined if no resource has the property. */
  table(key: string): ValueTable | undefined {
    return this.#tables.get(key)
  }

  put(row: ResourceRow, before: ResourceRow | undefined): void {
    if (before && this.order.haveSameNumber(row, before)) this.#replace(row, before)
    else {
      if (before) this.delete(before)
      this.#add(row)
    }
    this.#observers.notify(row)
  }

  delete(row: ResourceRow): void {
    const place = this.order.placeOf(row)
    this.#remove(row, place)
    this.order.remove(row)
    const displaced = this.order.displacedFrom(place)
    if (!displaced) return
    this.#remove(displaced, this.order.placeOf(displaced))
    this.order.remove(displaced)
    this.#add(displaced)
    this.#observers.notify(displaced)
  }

  /** Calls `observer` until the returned function is called. */
  observe(observer: RowObserver): () => void {
    return this.#observers.add(observer)
  }

  #add(row: ResourceRow): void {
    const place = this.order.add(row)
    this.#tableOf(ID_KEY).add(row.id, place)
    const { properties } = row
    for (const key of keysOf(properties)) this.#tableOf(key).add(properties[key] as string, place)
  }

  #remove(row: ResourceRow, place: number): void {
    this.#removeValue(ID_KEY, row.id, place)
    const { properties } = row
    for (const key of keysOf(properties)) this.#removeValue(key, properties[key] as string, place)
  }

  /** The row keeps its place, so unchanged values need no update. */
  #replace(row: ResourceRow, before: ResourceRow): void {
    const place = this.order.replace(row, before)
    const { properties: was } = before
    const { properties: is } = row
    for (const key of keysOf(was)) {
      if (was[key] !== is[key]) this.#removeValue(key, was[key] as string, place)
    }
    for (const key of keysOf(is)) {
      if (was[key] !== is[key]) this.#tableOf(key).add(is[key] as string, place)
    }
    if (row.id === before.id) return
    this.#removeValue(ID_KEY, before.id, place)
    this.#tableOf(ID_KEY).add(row.id, place)
  }

  #tableOf(key: string): ValueTable {
    return getOrAdd(this.#tables, key, () => new ValueTable())
  }

  #removeValue(key: string, text: string, place: number): void {
    const table = this.#tables.get(key)
    table?.remove(text, place)
    if (table?.size === 0) this.#tables.delete(key)
  }
}

/**
 * Returns the property names to index. Omits a property named `_id`, since that name always means
 * the resource's id.
 */
export function keysOf(properties: Properties): readonly string[] {
  const keys = Object.keys(properties)
  return keys.includes(ID_KEY) ? keys.filter((key) => key !== ID_KEY) : keys
}
