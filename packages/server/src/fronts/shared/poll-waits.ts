/**
 * The long polls of all fronts. A wait ends with the change, on timeout, when the token of the
 * client expires, when the client disconnects or when the node stops.
 *
 * @module
 */

import { inLine, type Clock } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { whenExpired } from '../../http/expiries.ts'
import { shuttingDown, type Waiters } from '../../http/waiters.ts'
import { whenGone } from '../../http/when-gone.ts'

export interface PollWaitsOptions {
  readonly clock: Pick<Clock, 'after'>
  readonly waiters: Waiters
}

/** Subscribes to changes, which arrive after the call; returns a function that unsubscribes. */
export type Listen<News> = (tell: (news: News) => void) => () => void

/** A wait that counts as several watchers. Any other is given as its milliseconds. */
export interface Wait {
  readonly waitMs: number
  readonly watchers: number
}

/** An answer takes about 0.1 ms. If a change ends more waits, the others end in later turns. */
export const ENDS_PER_TURN = 100

export class PollWaits {
  readonly #options: PollWaitsOptions
  #count = 0
  /** Waits that the current change has ended. */
  #ended = 0
  /** The ends for later turns, in groups. */
  readonly #later: (() => void)[][] = []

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
    reply: FastifyReply,
    wait: number | Wait,
    listen: Listen<News>,
  ): Promise<News | undefined> {
    const { waitMs, watchers } = typeof wait === 'number' ? { waitMs: wait, watchers: 1 } : wait
    if (waitMs === 0) return Promise.resolve(undefined)
    const { clock, waiters } = this.#options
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
        this.#inTurn(finish)
      }
      const fail = (error: unknown): void => {
        reject(error)
        finish()
      }
      this.#count += 1
      try {
        ends.push(
          waiters.enter(
            reply.request.operations,
            () => {
              fail(shuttingDown())
            },
            watchers,
          ),
        )
        ends.push(listen(tell))
        ends.push(clock.after(waitMs, finish), whenGone(reply.request.raw, reply.raw, finish))
        whenExpired(reply.raw, finish)
      } catch (error) {
        fail(error)
      }
    })
  }

  #inTurn(end: () => void): void {
    if (this.#ended === 0) queueMicrotask(() => (this.#ended = 0))
    this.#ended += 1
    if (this.#ended <= ENDS_PER_TURN) return end()
    const group = this.#later.at(-1)
    if (group && group.length < ENDS_PER_TURN) return void group.push(end)
    if (this.#later.push([end]) === 1) this.#endNextGroup()
  }

  #endNextGroup(): void {
    inLine(this.#options.clock, () => {
      const group = this.#later.shift() ?? []
      if (this.#later.length > 0) this.#endNextGroup()
      for (const end of group) end()
    })
  }
}
