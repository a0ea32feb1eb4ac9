/**
 * Counts long polls and watches, and ends them when the node stops.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'

/** The operations of a request, as far as they count its watchers. */
interface Watching {
  readonly ownLimits: { watch(count: number): () => void }
}

export class Waiters {
  readonly #max: number
  readonly #enders = new Set<() => void>()
  /** The sum of the weights. */
  #load = 0
  #draining = false

  /** Allows at most `max` at a time. */
  constructor(max: number) {
    this.#max = max
  }

  get count(): number {
    return this.#enders.size
  }

  /**
   * Adds one until the returned function is called; for the limits of the node and of its principal
   * it counts `weight` times. Calls `end` when the node stops. Throws `too_many_watchers` or `shutting_down`.
   */
  enter({ ownLimits }: Watching, end: () => void, weight: number = 1): () => void {
    if (this.#draining) throw shuttingDown()
    if (this.#load >= this.#max) {
      const message = `This node already serves ${this.#max} watchers and long polls; use another node or retry later.`
      throw new RegistryError('too_many_watchers', message, { details: { limit: this.#max } })
    }
    const leave = ownLimits.watch(weight)
    this.#load += weight
    this.#enders.add(end)
    return () => {
      if (!this.#enders.delete(end)) return
      this.#load -= weight
      leave()
    }
  }

  /** Ends all and rejects new ones. Idempotent. */
  drain(): void {
    if (this.#draining) return
    this.#draining = true
    for (const end of this.#enders) end()
  }
}

export function shuttingDown(): RegistryError {
  return new RegistryError('shutting_down', 'This node is shutting down; use another node.')
}
