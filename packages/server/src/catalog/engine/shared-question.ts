/**
 * Serves many concurrent reads with one request to the engine. etcd does the same for its members;
 * Raft calls this a read index (Ongaro, section 6.4).
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { RequestGatherer } from './gathering.ts'

interface Waiting<Answer> {
  readonly resolve: (answer: Answer) => void
  readonly reject: (error: unknown) => void
}

/**
 * Shares one request among concurrent callers. If no request is in flight, a call sends one
 * immediately. Otherwise the pending response could predate the call, so the call shares the next
 * request with all other calls that arrive meanwhile. A caller therefore always gets the response
 * to a request that was sent after its call.
 */
export class SharedQuestion<Answer> {
  readonly #ask: () => Promise<Answer>
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly #waiting: Waiting<Answer>[] = []
  readonly #gathering: RequestGatherer
  #isAsking = false

  constructor(ask: () => Promise<Answer>, clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#ask = ask
    this.#clock = clock
    // Wait for all previous callers to return, since an extra caller does not make the request more
    // expensive.
    this.#gathering = new RequestGatherer(clock, () => this.#waiting.length, 1)
  }

  /**
   * Rejects if the request fails. Callers that are waiting for the next request are rejected too.
   */
  ask(): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
      this.#gathering.came()
      if (!this.#isAsking) void this.#answerAll()
    })
  }

  async #answerAll(): Promise<void> {
    this.#isAsking = true
    while (this.#waiting.length > 0) {
      // The callers of the previous request come back one after another, so wait for them.
      if (this.#gathering.isOfMany) await this.#gathering.gather()
      const asking = this.#waiting.splice(0)
      const startedMs = this.#clock.monotonicMs()
      try {
        const answer = await this.#ask()
        for (const { resolve } of asking) resolve(answer)
      } catch (error) {
        for (const { reject } of [...asking, ...this.#waiting.splice(0)]) reject(error)
      }
      const tookMs = this.#clock.monotonicMs() - startedMs
      this.#gathering.ended(asking.length, tookMs)
    }
    this.#isAsking = false
  }
}
