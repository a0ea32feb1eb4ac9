/**
 * The events of a simulation in order of time. Only this queue advances the simulated time.
 *
 * @module
 */

interface Event {
  readonly atMs: number
  /** Orders events at the same time by their creation. */
  readonly order: number
  act: (() => void) | undefined
}

/** A binary heap of events. */
export class EventQueue {
  #nowMs = 0
  #asked = 0
  readonly #heap: Event[] = []
  readonly #afterPromises = new Set<() => void>()

  /** Milliseconds since the simulation began. */
  get nowMs(): number {
    return this.#nowMs
  }

  /** Calls `act` once after `ms`. Returns a function that cancels it. */
  after(ms: number, act: () => void): () => void {
    const event: Event = { atMs: this.#nowMs + Math.max(0, ms), order: this.#asked, act }
    this.#asked += 1
    this.#push(event)
    return () => {
      event.act = undefined
    }
  }

  /** Runs all events up to a time, and advances the time to it. */
  runUntil(untilMs: number): void {
    while (this.runNext(untilMs));
  }

  /** Reports that the current event may have settled promises. `settleUntil` calls `act` after their reactions. */
  afterPromises(act: () => void): void {
    this.#afterPromises.add(act)
  }

  /** Like `runUntil`, for code with promises. Waits only after events that call `afterPromises`. */
  async settleUntil(untilMs: number): Promise<void> {
    do {
      if (this.#afterPromises.size === 0) continue
      // From a microtask, the next tick comes when no other microtask is left.
      await Promise.resolve()
      await new Promise((resolve) => {
        process.nextTick(resolve)
      })
      const acts = [...this.#afterPromises]
      this.#afterPromises.clear()
      for (const act of acts) act()
    } while (this.runNext(untilMs))
  }

  /** Runs one event. If there is none up to a time, advances the time to it and returns false. */
  runNext(untilMs: number): boolean {
    for (let next = this.#heap[0]; next && next.atMs <= untilMs; next = this.#heap[0]) {
      this.#pop()
      const { act } = next
      if (!act) continue
      next.act = undefined
      this.#nowMs = next.atMs
      act()
      return true
    }
    this.#nowMs = Math.max(this.#nowMs, untilMs)
    return false
  }

  #push(event: Event): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(event)
    while (at > 0) {
      const above = (at - 1) >>> 1
      const parent = heap[above]
      if (!parent || isBefore(parent, event)) break
      heap[at] = parent
      at = above
    }
    heap[at] = event
  }

  #pop(): void {
    const heap = this.#heap
    const last = heap.pop()
    if (!last || heap.length === 0) return
    let at = 0
    for (;;) {
      let below = 2 * at + 1
      const left = heap[below]
      if (!left) break
      const right = heap[below + 1]
      if (right && isBefore(right, left)) below += 1
      const child = heap[below]
      if (!child || isBefore(last, child)) break
      heap[at] = child
      at = below
    }
    heap[at] = last
  }
}

function isBefore(left: Event, right: Event): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order)
}
