/**
 * Counts long polls and watches, and ends them when the node stops.
 *
 * @module
 */

import { LIMITS, RegistryError } from '@rollcall/protocol'

/** The operations of a request, as far as they count its watchers. */
interface Watching {
  readonly caller: { readonly address?: string | undefined }
  readonly ownLimits: { watch(count: number): () => void }
}

/** The further places for other addresses, while one address has most of the usual ones. */
const RESERVE_RATIO = 0.1

/**
 * The number of subscriptions of one client that count as one watcher, for the limits of the node and
 * of a principal.
 */
const PER_WATCHER = { services: LIMITS.watchServicesMax, keys: 10 } as const

type Watched = keyof typeof PER_WATCHER

/** Returns the number of watchers that the subscriptions of one client count as. */
export function watchersFor(watched: Watched, count: number): number {
  return Math.ceil(count / PER_WATCHER[watched])
}

export class Waiters {
  readonly #max: number
  readonly #enders = new Set<() => void>()
  /** The sum of the weights. */
  #load = 0
  #draining = false
  readonly #loadByAddress = new Map<string, number>()
  /** The last address that has had more than half of the places. */
  #largest: string | undefined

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
  enter({ caller, ownLimits }: Watching, end: () => void, weight: number = 1): () => void {
    if (this.#draining) throw shuttingDown()
    const { address = '' } = caller
    if (this.#load >= this.#maxFor(address)) {
      const message = `This node already serves ${this.#max} watchers and long polls; use another node or retry later.`
      throw new RegistryError('too_many_watchers', message, { details: { limit: this.#max } })
    }
    const leave = ownLimits.watch(weight)
    this.#count(address, weight)
    this.#enders.add(end)
    return () => {
      if (!this.#enders.delete(end)) return
      this.#count(address, -weight)
      leave()
    }
  }

  #maxFor(address: string): number {
    const largest = this.#largest ?? address
    const isCrowdedOut =
      largest !== address && (this.#loadByAddress.get(largest) ?? 0) > this.#max / 2
    return this.#max + (isCrowdedOut ? Math.floor(this.#max * RESERVE_RATIO) : 0)
  }

  #count(address: string, weight: number): void {
    const own = (this.#loadByAddress.get(address) ?? 0) + weight
    if (own > 0) this.#loadByAddress.set(address, own)
    else this.#loadByAddress.delete(address)
    if (own > this.#max / 2) this.#largest = address
    this.#load += weight
  }

  /** Ends all and rejects new ones. Idempotent. */
  drain(): void {
    if (this.#draining) return
    this.#draining = true
    for (const end of this.#enders) end()
  }
}

/** The watchers that the subscriptions of one connection count as. The owner ends that connection when the node stops. */
export class ConnectionWatchers {
  readonly #waiters: Pick<Waiters, 'enter'>
  readonly #watched: Watched
  /** Each function ends one watcher. */
  readonly #leaves: (() => void)[] = []

  constructor(waiters: Pick<Waiters, 'enter'>, watched: Watched) {
    this.#waiters = waiters
    this.#watched = watched
  }

  /**
   * Takes all places that `count` subscriptions need, or none. Throws `too_many_watchers` or
   * `shutting_down`.
   */
  growTo(count: number, watching: Watching): void {
    const before = this.#leaves.length
    try {
      while (this.#leaves.length < watchersFor(this.#watched, count))
        this.#leaves.push(this.#waiters.enter(watching, () => {}))
    } catch (error) {
      this.#keep(before)
      throw error
    }
  }

  /** Gives back the places that `count` subscriptions do not need. */
  shrinkTo(count: number): void {
    this.#keep(watchersFor(this.#watched, count))
  }

  #keep(watchers: number): void {
    for (const leave of this.#leaves.splice(watchers)) leave()
  }
}

export function shuttingDown(): RegistryError {
  return new RegistryError('shutting_down', 'This node is shutting down; use another node.')
}
