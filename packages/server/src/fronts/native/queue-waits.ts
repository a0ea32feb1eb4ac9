/**
 * Requests that wait for a lock, or to lead an election.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import type { QueuePlace, Queues } from '../../operations/index.ts'
import type { PollWait, PollWaits } from './poll-waits.ts'

export interface QueueWait extends Pick<PollWait<true>, 'waitMs' | 'gone'> {
  /** Whether the candidate stays in the queue if it is not the first in time. */
  readonly keepsPlace: boolean
}

export class QueueWaits {
  readonly #queues: Queues
  readonly #waits: PollWaits

  constructor(queues: Queues, waits: PollWaits) {
    this.#queues = queues
    this.#waits = waits
  }

  /**
   * Waits until the candidate is the first in its queue, and returns how many are still ahead when
   * the time is over. Throws `lease_lost` or `not_holder` if the candidate has left the queue.
   */
  async position(place: QueuePlace, wait: QueueWait): Promise<number> {
    let isStaying = wait.keepsPlace
    try {
      if (wait.waitMs > 0) await this.#untilFirst(place, wait)
      const position = this.#queues.position(place)
      isStaying ||= position === 0
      return position
    } finally {
      if (!isStaying) await this.#leave(place)
    }
  }

  async #untilFirst(place: QueuePlace, { waitMs, gone }: QueueWait): Promise<void> {
    const queues = this.#queues
    if (!queues.isWaiting(place)) return
    // No change is missed: the check above and the subscription run in one turn of the event loop.
    await this.#waits.wait<true>({
      waitMs,
      gone,
      listen: (tell) =>
        queues.subscribe(place.name, () => {
          if (!queues.isWaiting(place)) tell(true)
        }),
    })
  }

  async #leave(place: QueuePlace): Promise<void> {
    try {
      await this.#queues.leave(place)
    } catch (error) {
      // It has left already.
      if (!hasCode(error, 'not_holder')) throw error
    }
  }
}
