import { countOfFirst } from '@rollcall/runtime'

/** The maximum number of entries in a chunk. */
export const CHUNK_MAX = 128

/** Entries sorted by key. */
export interface Entries<Key, Value> {
  readonly keys: Key[]
  readonly values: Value[]
}

/** Returns how many keys of a sorted list are below a key. */
export type CountBelow<Key> = (sorted: readonly Key[], key: Key) => number

/**
 * A sorted map stored as a flat list of chunks. Only the search index uses it; everything else uses
 * `OrderedMap`.
 *
 * Each prefix search first counts the values with that prefix, without yielding. For half a million
 * values, this map needs 1 to 6 ms, since it adds up the lengths of its chunks. The tree of
 * `OrderedMap` visits each key, and would block heartbeats for 52 to 86 ms. To measure both, run
 * `npm run bench -- resources --only sorted-maps`.
 */
export class ChunkedMap<Key, Value> {
  readonly #countBelow: CountBelow<Key>
  readonly #chunks: Entries<Key, Value>[] = [{ keys: [], values: [] }]
  /** Separates each chunk from the next: its keys are below the bound. */
  readonly #bounds: Key[] = []
  #size = 0

  constructor(countBelow: CountBelow<Key>) {
    this.#countBelow = countBelow
  }

  get size(): number {
    return this.#size
  }

  get(key: Key): Value | undefined {
    const { keys, values } = this.#chunkAt(this.#indexOf(key))
    const at = this.#countBelow(keys, key)
    return keys[at] === key ? values[at] : undefined
  }

  /** Returns the existing value, or adds `value`. */
  getOrAdd(key: Key, value: Value): Value {
    const index = this.#indexOf(key)
    const { keys, values } = this.#chunkAt(index)
    const at = this.#countBelow(keys, key)
    if (keys[at] === key) return values[at] as Value
    keys.splice(at, 0, key)
    values.splice(at, 0, value)
    this.#size += 1
    if (keys.length > CHUNK_MAX) this.#split(index)
    return value
  }

  /** Replaces the value of an existing key. */
  replace(key: Key, value: Value): void {
    const { keys, values } = this.#chunkAt(this.#indexOf(key))
    const at = this.#countBelow(keys, key)
    if (keys[at] === key) values[at] = value
  }

  delete(key: Key): void {
    const index = this.#indexOf(key)
    const { keys, values } = this.#chunkAt(index)
    const at = this.#countBelow(keys, key)
    if (keys[at] !== key) return
    keys.splice(at, 1)
    values.splice(at, 1)
    this.#size -= 1
    if (keys.length <= CHUNK_MAX / 4) this.#join(index)
  }

  /** Returns the first `count` entries, starting with the key `from`. */
  take(from: Key, count: number): Entries<Key, Value> {
    const taken: Entries<Key, Value> = { keys: [], values: [] }
    let index = this.#indexOf(from)
    let skipped = this.#countBelow(this.#chunkAt(index).keys, from)
    for (; index < this.#chunks.length && taken.keys.length < count; index += 1) {
      const { keys, values } = this.#chunkAt(index)
      const end = skipped + count - taken.keys.length
      taken.keys.push(...keys.slice(skipped, end))
      taken.values.push(...values.slice(skipped, end))
      skipped = 0
    }
    return taken
  }

  /**
   * Counts the keys from `from` onwards that satisfy `holds`. Those keys must all come before the
   * keys that do not. Uses binary search, so it tests only a few keys.
   */
  countWhile(from: Key, holds: (key: Key) => boolean): number {
    const index = this.#indexOf(from)
    const last = index + countOfFirst(this.#bounds, holds, index)
    let count = -this.#countBelow(this.#chunkAt(index).keys, from)
    for (let at = index; at < last; at += 1) count += this.#chunkAt(at).keys.length
    const { keys } = this.#chunkAt(last)
    const skipped = last === index ? -count : 0
    return count + skipped + countOfFirst(keys, holds, skipped)
  }

  /** Returns the index of the chunk for a key. */
  #indexOf(key: Key): number {
    const below = this.#countBelow(this.#bounds, key)
    return this.#bounds[below] === key ? below + 1 : below
  }

  #chunkAt(index: number): Entries<Key, Value> {
    return this.#chunks[index] as Entries<Key, Value>
  }

  #split(index: number): void {
    const { keys, values } = this.#chunkAt(index)
    const half = keys.length >> 1
    const next = { keys: keys.splice(half), values: values.splice(half) }
    this.#chunks.splice(index + 1, 0, next)
    this.#bounds.splice(index, 0, next.keys[0] as Key)
  }

  /** Merges a chunk with the next one if both are small. */
  #join(index: number): void {
    const { keys, values } = this.#chunkAt(index)
    const next = this.#chunks[index + 1]
    if (next === undefined || keys.length + next.keys.length > CHUNK_MAX / 2) return
    keys.push(...next.keys)
    values.push(...next.values)
    this.#chunks.splice(index + 1, 1)
    this.#bounds.splice(index, 1)
  }
}
