/**
 * Answers many concurrent reads with one question to the engine. etcd does the same for its
 * members; Raft calls it a read index (Ongaro, section 6.4).
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { CommitGatherer } from './gathering.ts'

interface Waiting<Answer> {
  readonly resolve: (answer: Answer) => void
  readonly reject: (error: unknown) => void
}

/**
 * Asks immediately if no question is pending. Otherwise the answer could be older than the call, so
 * the call shares the next question with all others that arrive meanwhile. Each answer was
 * requested after all its callers had asked.
 */
export class SharedQuestion<Answer> {
  readonly #ask: () => Promise<Answer>
  readonly #clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly #waiting: Waiting<Answer>[] = []
  readonly #gathering: CommitGatherer
  #isAsking = false

  constructor(ask: () => Promise<Answer>, clock: Pick<Clock, 'after' | 'monotonicMs'>) {
    this.#ask = ask
    this.#clock = clock
    // Waits for all callers, since a further one adds nothing to the cost of the question.
    this.#gathering = new CommitGatherer(clock, () => this.#waiting.length, 1)
  }

  /** Rejects if the question fails, also for the callers that wait for the next one. */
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
      // The callers of the last question return one after another.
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
