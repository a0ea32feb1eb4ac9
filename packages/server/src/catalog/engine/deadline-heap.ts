/**
 * A binary heap of deadlines. Extending a deadline does not move its item until the item reaches
 * the top, so a renewal costs almost nothing.
 *
 * @module
 */

export interface Deadline {
  readonly id: number
  readonly atMs: number
}

export class DeadlineHeap {
  readonly #items: Deadline[] = []

  get first(): Deadline | undefined {
    return this.#items[0]
  }

  get size(): number {
    return this.#items.length
  }

  push(item: Deadline): void {
    const items = this.#items
    let at = items.push(item) - 1
    while (at > 0) {
      const parent = (at - 1) >> 1
      const above = items[parent]
      if (!above || above.atMs <= item.atMs) break
      items[at] = above
      at = parent
    }
    items[at] = item
  }

  pop(): Deadline | undefined {
    const items = this.#items
    const first = items[0]
    const last = items.pop()
    if (first && last && items.length > 0) this.#sink(last)
    return first
  }

  clear(): void {
    this.#items.length = 0
  }

  /** Inserts an item at the top and moves it down to its place. */
  #sink(item: Deadline): void {
    const items = this.#items
    let at = 0
    for (;;) {
      const left = at * 2 + 1
      const right = items[left + 1]
      let below = items[left]
      if (!below) break
      let child = left
      if (right && right.atMs < below.atMs) {
        below = right
        child = left + 1
      }
      if (below.atMs >= item.atMs) break
      items[at] = below
      at = child
    }
    items[at] = item
  }
}
