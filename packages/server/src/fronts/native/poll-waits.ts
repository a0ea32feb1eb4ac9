/**
 * Requests that wait for a change. The wait ends with the change, on timeout, when the client
 * disconnects or when the node stops.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { shuttingDown, type Waiters } from '../../http/waiters.ts'

export interface PollWaitsOptions {
  readonly clock: Pick<Clock, 'after'>
  readonly waiters: Waiters
}

export interface PollWait<News> {
  readonly waitMs: number
  /** Calls back when the client has disconnected; returns a function that cancels the callback. */
  readonly gone: (then: () => void) => () => void
  /** Subscribes to changes, which arrive after the call; returns a function that unsubscribes. */
  readonly listen: (tell: (news: News) => void) => () => void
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

  /** Resolves with the change, or undefined without one. Throws `too_many_watchers`, `shutting_down`. */
  wait<News>({ waitMs, gone, listen }: PollWait<News>): Promise<News | undefined> {
    const { clock, waiters } = this.#options
    return new Promise((resolve, reject) => {
      const leave = waiters.enter(() => {
        finish()
        reject(shuttingDown())
      })
      this.#count += 1
      const stopListening = listen((news) => {
        finish()
        resolve(news)
      })
      const giveUp = () => {
        finish()
        resolve(undefined)
      }
      const cancelTimer = clock.after(waitMs, giveUp)
      const forget = gone(giveUp)
      const finish = () => {
        this.#count -= 1
        leave()
        stopListening()
        cancelTimer()
        forget()
      }
    })
  }
}
