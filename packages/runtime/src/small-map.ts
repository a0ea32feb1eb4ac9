/**
 * A map for places in which nearly every map has a single key, such as the zones of a service. The
 * first key is stored in fields, which takes a quarter of the memory of a `Map` and needs no hashing.
 * Keys are iterated in the order of their insertion, and the map may change during an iteration.
 *
 * @module
 */

export class SmallMap<Key, Value extends object | number> {
  #firstKey: Key | undefined
  #firstValue: Value | undefined
  /** The other keys. Undefined until the map has had two keys. */
  #others: Map<Key, Value> | undefined

  get size(): number {
    return Number(this.#firstValue !== undefined) + (this.#others?.size ?? 0)
  }

  get(key: Key): Value | undefined {
    return this.#isFirst(key) ? this.#firstValue : this.#others?.get(key)
  }

  set(key: Key, value: Value): void {
    if (this.#isFirst(key) || (this.#firstValue === undefined && !this.#others)) {
      this.#firstKey = key
      this.#firstValue = value
    } else (this.#others ??= new Map()).set(key, value)
  }

  delete(key: Key): void {
    if (this.#isFirst(key)) {
      this.#firstKey = undefined
      this.#firstValue = undefined
    } else this.#others?.delete(key)
  }

  /** Returns the value if the map has exactly one key. */
  only(): Value | undefined {
    if (this.size !== 1) return undefined
    return this.#firstValue ?? this.#others?.values().next().value
  }

  *keys(): Iterable<Key> {
    for (const [key] of this) yield key
  }

  *[Symbol.iterator](): Iterator<[Key, Value]> {
    if (this.#firstValue !== undefined) yield [this.#firstKey as Key, this.#firstValue]
    if (this.#others) yield* this.#others
  }

  #isFirst(key: Key): boolean {
    return this.#firstValue !== undefined && key === this.#firstKey
  }
}
