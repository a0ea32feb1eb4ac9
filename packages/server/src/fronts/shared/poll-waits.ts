/**
 * Manages the long polls of all fronts. A wait ends when the awaited change happens, on timeout,
 * when the client's token expires, when the client disconnects or when the node stops.
 *
 * @module
 */

import { inLine, type Clock } from '@rollcall/runtime'
import type { ServiceOrder } from '../../http/order/service-order.ts'
import { WAITER_BYTES } from '../../http/waiter-memory.ts'
import type { Waiters } from '../../http/waiters.ts'
import type { WaitingRequest } from '../../http/waiting.ts'

export interface PollWaitsOptions {
  readonly clock: Pick<Clock, 'after'>
  readonly waiters: Waiters
  readonly order: Pick<ServiceOrder, 'waiting'>
}

/** Subscribes to the changes that happen after the call. Returns a function that unsubscribes. */
export type ChangeSubscription<News> = (tell: (news: News) => void) => () => void

/**
 * A wait that counts as several watchers. An ordinary wait is passed as a number of milliseconds.
 */
export interface Wait {
  readonly waitMs: number
  readonly watchers: number
  /** The number of services or keys that the request waits for. */
  readonly subjects: number
}

/**
 * The most waits that a change ends in one turn of the event loop; the rest end in later turns.
 * Each answer takes up to 0.1 ms.
 */
export const ENDS_PER_TURN = 100

export class PollWaits {
  readonly #options: PollWaitsOptions
  #count = 0
  /** The number of calls to `soon` since the current change began. */
  #asked = 0
  /** Whether a callback passed to `soon` is running. Its wait may then end without another turn. */
  #isDue = false
  /** The callbacks that are deferred to later turns of the event loop. */
  readonly #later = new Set<() => void>()

  constructor(options: PollWaitsOptions) {
    this.#options = options
  }

  /** The number of waiting requests. */
  get count(): number {
    return this.#count
  }

  /**
   * Waits for a change and resolves with it, or with undefined if none happens. Subscribes before
   * it returns, so a caller that has just read the state misses no change. Throws
   * `too_many_watchers`, `shutting_down`.
   */
  wait<News>(
    waiting: WaitingRequest,
    wait: number | Wait,
    listen: ChangeSubscription<News>,
  ): Promise<News | undefined> {
    const { waitMs, watchers, subjects } =
      typeof wait === 'number' ? { waitMs: wait, watchers: 1, subjects: 0 } : wait
    if (waitMs === 0) return Promise.resolve(undefined)
    const { clock, waiters } = this.#options
    const size = { weight: watchers, bytes: waiting.bytes + subjects * WAITER_BYTES.subject }
    return new Promise((resolve, reject) => {
      const ends: (() => void)[] = [() => (this.#count -= 1)]
      let told: { readonly news: News } | undefined
      const finish = (): void => {
        for (const end of ends.splice(0)) end()
        resolve(told?.news)
      }
      const tell = (news: News): void => {
        if (told) return
        told = { news }
        if (this.#isDue) finish()
        else this.soon(finish)
      }
      const fail = (error: unknown): void => {
        reject(error)
        finish()
      }
      this.#count += 1
      try {
        ends.push(waiters.enter(waiting.operations, fail, size))
        ends.push(listen(tell), clock.after(waitMs, finish))
        ends.push(waiting.whenOver((error) => (error ? fail(error) : finish())))
      } catch (error) {
        fail(error)
      }
    })
  }

  /**
   * Calls `act` at once if the node is idle, or later as spare work if the node is busy. Passing
   * the same function again before it has run has no effect, so a waiter checks many changes at
   * once.
   */
  soon(act: () => void): void {
    if (this.#asked === 0) queueMicrotask(() => (this.#asked = 0))
    this.#asked += 1
    const isIdle = this.#options.order.waiting === 0
    if (isIdle && this.#asked <= ENDS_PER_TURN && !this.#later.has(act)) return this.#call(act)
    if (this.#later.size === 0) this.#callLater()
    this.#later.add(act)
  }

  #callLater(): void {
    inLine(this.#options.clock, () => {
      const group: (() => void)[] = []
      for (const act of this.#later) {
        this.#later.delete(act)
        if (group.push(act) === ENDS_PER_TURN) break
      }
      if (this.#later.size > 0) this.#callLater()
      for (const act of group) this.#call(act)
    })
  }

  #call(act: () => void): void {
    const wasDue = this.#isDue
    this.#isDue = true
    try {
      act()
    } finally {
      this.#isDue = wasDue
    }
  }
}
