import { deferred, getOrAdd } from '@rollcall/runtime'

/** The objects that a write needs exclusively, and those that it shares with other writes. */
export interface Claims {
  readonly shared?: readonly string[]
  readonly exclusive?: readonly string[]
}

interface Lane {
  /** The last exclusive write, and the shared writes since. */
  exclusive: Promise<void> | undefined
  readonly shared: Set<Promise<void>>
}

/**
 * Queues of writes on this node, one for each object. A write waits for all earlier writes of its
 * objects, so that writes of one node do not conflict. Other nodes may still write in between,
 * which the compares detect.
 *
 * A write enters all its queues in one step, so there are no deadlocks.
 */
export class WriteQueue {
  readonly #lanes = new Map<string, Lane>()

  /** Runs `act` when all earlier writes of the same objects are done. */
  async run<Answer>(claims: Claims, act: () => Promise<Answer>): Promise<Answer> {
    const exclusive = new Set(claims.exclusive)
    const shared = new Set(claims.shared)
    const before: Promise<void>[] = []
    const { promise: done, resolve: leave } = deferred()
    for (const name of shared) before.push(...this.#share(name, done))
    for (const name of exclusive) before.push(...this.#take(name, done))
    try {
      if (before.length > 0) await Promise.all(before)
      return await act()
    } finally {
      leave()
      for (const name of shared) this.#leave(name, done)
      for (const name of exclusive) this.#leave(name, done)
    }
  }

  /** The number of queues. */
  get size(): number {
    return this.#lanes.size
  }

  #share(name: string, done: Promise<void>): readonly Promise<void>[] {
    const lane = this.#lane(name)
    lane.shared.add(done)
    return lane.exclusive ? [lane.exclusive] : []
  }

  #take(name: string, done: Promise<void>): readonly Promise<void>[] {
    const lane = this.#lane(name)
    const before = lane.exclusive ? [lane.exclusive, ...lane.shared] : [...lane.shared]
    lane.exclusive = done
    // This write waits for the shared writes, so later writes only need to wait for this write.
    lane.shared.clear()
    return before
  }

  #lane(name: string): Lane {
    return getOrAdd(this.#lanes, name, () => ({ exclusive: undefined, shared: new Set() }))
  }

  #leave(name: string, done: Promise<void>): void {
    const lane = this.#lanes.get(name)
    if (!lane) return
    lane.shared.delete(done)
    if (lane.exclusive === done) lane.exclusive = undefined
    if (!lane.exclusive && lane.shared.size === 0) this.#lanes.delete(name)
  }
}
