/**
 * The long polls of all fronts. A wait ends with the change, on timeout, when the client disconnects
 * or when the node stops.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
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

export class PollWaits {
  readonly #options: PollWaitsOptions
  #count = 0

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
      const finish = (news?: News): void => {
        for (const end of ends.splice(0)) end()
        resolve(news)
      }
      const fail = (error: unknown): void => {
        reject(error)
        finish()
      }
      const giveUp = (): void => {
        finish()
      }
      this.#count += 1
      try {
        ends.push(
          waiters.enter(() => {
            fail(shuttingDown())
          }, watchers),
        )
        ends.push(listen(finish))
        ends.push(clock.after(waitMs, giveUp), whenGone(reply.request.raw, reply.raw, giveUp))
      } catch (error) {
        fail(error)
      }
    })
  }
}
