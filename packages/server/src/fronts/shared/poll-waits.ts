/**
 * The long polls of all fronts. A wait ends with the change, on timeout, when the token of the
 * client expires, when the client disconnects or when the node stops.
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

/** Subscribes to changes, which arrive after the call; returns a function that unsubscribes. */
export type ChangeSubscription<News> = (tell: (news: News) => void) => () => void

/** A wait that counts as several watchers. Any other is given as its milliseconds. */
export interface Wait {
  readonly waitMs: number
  readonly watchers: number
  /** The number of its services or keys. */
  readonly subjects: number
}

/** An answer takes up to 0.1 ms. If a change ends more waits, the others end in later turns. */
export const ENDS_PER_TURN = 100

export class PollWaits {
  readonly #options: PollWaitsOptions
  #count = 0
  /** The calls of `soon` since the current change began. */
  #asked = 0
  /** Whether a call of `soon` runs, whose wait may then end without a further turn. */
  #isDue = false
  /** The calls for later turns. */
  readonly #later = new Set<() => void>()

  constructor(options: PollWaitsOptions) {
    this.#options = options
  }

  /** The number of waiting requests. */
  get count(): number {
    return this.#count
  }

  /**
   * Resolves with the change, or undefined without one. It subscribes before it returns, so a caller
   * that has just read the state misses no change. Throws `too_many_watchers`, `shutting_down`.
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
   * Calls `act` at once on an idle node, and as spare work on a busy one. Further calls with the same
   * function until then have no effect, so a waiter looks once at many changes.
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
