/** Items in the order of their arrival, with the sum of their sizes. */
export class SizedQueue<Item> implements Iterable<Item> {
  readonly #sizes = new Map<Item, number>()
  #bytes = 0

  get size(): number {
    return this.#sizes.size
  }

  get bytes(): number {
    return this.#bytes
  }

  has(item: Item): boolean {
    return this.#sizes.has(item)
  }

  /** Appends an item. An item that is already in the queue keeps its place, and gets the new size. */
  set(item: Item, bytes: number): void {
    this.#bytes += bytes - (this.#sizes.get(item) ?? 0)
    this.#sizes.set(item, bytes)
  }

  /** Returns whether the item was in the queue. */
  delete(item: Item): boolean {
    const bytes = this.#sizes.get(item)
    if (bytes === undefined) return false
    this.#bytes -= bytes
    return this.#sizes.delete(item)
  }

  /**
   * Returns the oldest items that together have at least `bytes`, and removes nothing. Ask for many
   * items at once: V8 first skips all the slots that deletes have left at the start of a map.
   */
  oldest(bytes: number): Item[] {
    const items: Item[] = []
    let leftBytes = bytes
    for (const [item, itemBytes] of this.#sizes) {
      if (leftBytes <= 0) break
      items.push(item)
      leftBytes -= itemBytes
    }
    return items
  }

  [Symbol.iterator](): Iterator<Item> {
    return this.#sizes.keys()
  }
}
