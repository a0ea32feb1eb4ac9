/**
 * Keeps a member stopped while its disk is full and the other members work without it.
 *
 * On a full disk, etcd starts, answers for a moment, and exits at one of its next writes. Each time,
 * the engine may send it requests that then fail, and its exit may cause another election.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

/**
 * After this long without a majority, the member is started despite a full disk. It is longer than
 * the election that follows the exit of a leader.
 */
const NEEDED_AFTER_MS = 10_000

export interface SpaceWaitOptions {
  readonly member: { lacksSpace(): boolean }
  readonly memory: { readonly hasMajority: boolean }
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class SpaceWait {
  readonly #options: SpaceWaitOptions
  #majorityAtMs = Number.NEGATIVE_INFINITY

  constructor(options: SpaceWaitOptions) {
    this.#options = options
  }

  /** Call it repeatedly while the member is stopped. A member that the majority needs never waits. */
  shouldWait(): boolean {
    const { member, memory, clock } = this.#options
    if (memory.hasMajority) this.#majorityAtMs = clock.monotonicMs()
    return clock.monotonicMs() - this.#majorityAtMs < NEEDED_AFTER_MS && member.lacksSpace()
  }
}
