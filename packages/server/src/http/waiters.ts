/**
 * Counts long polls and watches, and ends them when the node stops.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import { LIMITS, RegistryError } from '@rollcall/protocol'
import { UNLIMITED_MEMORY } from '@rollcall/runtime'
import {
  headBytesOf,
  WAITER_BYTES,
  WaiterMemory,
  type Claim,
  type WaiterShares,
} from './waiter-memory.ts'

/** The part of a request's operations that is needed to count its watchers. */
interface Watching {
  readonly caller: { readonly address?: string | undefined }
  readonly ownLimits: { watch(count: number): () => void }
}

/**
 * While one address holds most of the watcher slots, other addresses may exceed the limit by this
 * fraction.
 */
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

/** Ends a waiter early. The error is `shutting_down`, or `too_many_watchers` if the node lacks memory. */
type End = (error: RegistryError) => void

export interface WaiterSize {
  /** How many watchers it counts as, for the limits of the node and of its principal. */
  readonly weight: number
  readonly bytes: number
}

/** Returns the size of a stream of events with this many services, keys or namespaces. */
export function sizeOfStream(request: IncomingMessage, subjects: number = 0): WaiterSize {
  const bytes = WAITER_BYTES.plain + headBytesOf(request) + subjects * WAITER_BYTES.subject
  return { weight: 1, bytes }
}

const UNLIMITED: WaiterShares = { usual: UNLIMITED_MEMORY, reserve: UNLIMITED_MEMORY }

export class Waiters {
  readonly memory: WaiterMemory
  readonly #max: number
  readonly #enders = new Set<End>()
  /** The sum of the weights. */
  #load = 0
  #draining = false
  readonly #loadByAddress = new Map<string, number>()
  /** The last address that held more than half of the watcher slots. */
  #largest: string | undefined

  /** Allows at most `max` watchers at a time. */
  constructor(max: number, shares: WaiterShares = UNLIMITED) {
    this.memory = new WaiterMemory(shares)
    this.#max = max
  }

  get count(): number {
    return this.#enders.size
  }

  /**
   * Counts a waiter until the returned function is called. Throws `too_many_watchers` or
   * `shutting_down`.
   */
  enter({ caller, ownLimits }: Watching, end: End, size: WaiterSize): () => void {
    const { weight, bytes } = size
    if (this.#draining) throw shuttingDown()
    const { address = '' } = caller
    if (this.#load >= this.#maxFor(address)) {
      const message = `This node already serves ${this.#max} watchers and long polls; use another node or retry later.`
      throw new RegistryError('too_many_watchers', message, { details: { limit: this.#max } })
    }
    const leave = ownLimits.watch(weight)
    const claim: Claim = { address, evict: end, bytes: 0 }
    try {
      this.memory.resize(claim, bytes)
    } catch (error) {
      leave()
      throw error
    }
    this.#count(address, weight)
    this.#enders.add(end)
    return () => {
      if (!this.#enders.delete(end)) return
      this.memory.resize(claim, 0)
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

  /** Ends all waiters and rejects new waiters. Idempotent. */
  drain(): void {
    if (this.#draining) return
    this.#draining = true
    const error = shuttingDown()
    for (const end of this.#enders) end(error)
  }
}

interface Subscriber {
  readonly address: string | undefined
  /** Closes the connection, because the node needs the memory of its subscriptions. */
  cutOff(): void
}

/**
 * The size of one watcher slot. It has no bytes, because the memory of the subscriptions is counted
 * separately.
 */
const PLACE: WaiterSize = { weight: 1, bytes: 0 }

/**
 * Counts the subscriptions of one connection as watchers. The owner of the connection must close it
 * when the node stops.
 */
export class ConnectionWatchers {
  readonly #waiters: Pick<Waiters, 'enter' | 'memory'>
  readonly #watched: Watched
  readonly #claim: Claim
  /** Each function ends one watcher. */
  readonly #leaves: (() => void)[] = []

  constructor(
    waiters: Pick<Waiters, 'enter' | 'memory'>,
    watched: Watched,
    subscriber: Subscriber,
  ) {
    this.#claim = { address: subscriber.address ?? '', evict: () => subscriber.cutOff(), bytes: 0 }
    this.#waiters = waiters
    this.#watched = watched
  }

  /**
   * Takes all the watcher slots that `count` subscriptions need, or none of them. Throws
   * `too_many_watchers` or `shutting_down`.
   */
  growTo(count: number, watching: Watching): void {
    const before = this.#leaves.length
    try {
      while (this.#leaves.length < watchersFor(this.#watched, count))
        this.#leaves.push(this.#waiters.enter(watching, () => {}, PLACE))
      this.#waiters.memory.resize(this.#claim, count * WAITER_BYTES.subscription)
    } catch (error) {
      this.#keep(before)
      throw error
    }
  }

  /** Releases the watcher slots that `count` subscriptions do not need. */
  shrinkTo(count: number): void {
    this.#keep(watchersFor(this.#watched, count))
    const bytes = Math.min(this.#claim.bytes, count * WAITER_BYTES.subscription)
    this.#waiters.memory.resize(this.#claim, bytes)
  }

  #keep(watchers: number): void {
    for (const leave of this.#leaves.splice(watchers)) leave()
  }
}

export function shuttingDown(): RegistryError {
  return new RegistryError('shutting_down', 'This node is shutting down; use another node.')
}
