/**
 * Long polls for another leader, or another value of the leader.
 *
 * @module
 */

import type { Leaders } from '../../operations/index.ts'
import type { PollWait, PollWaits } from './poll-waits.ts'
import { revisionOf } from './present-election.ts'

export interface LeaderPoll extends Pick<PollWait<true>, 'waitMs' | 'gone'> {
  readonly name: string
  /** The revision that the client has; undefined if it has none, and waits for a leader. */
  readonly after: number | undefined
}

export class LeaderPolls {
  readonly #leaders: Leaders
  readonly #waits: PollWaits

  constructor(leaders: Leaders, waits: PollWaits) {
    this.#leaders = leaders
    this.#waits = waits
  }

  /**
   * Resolves true once the client's revision is not the current one; false on timeout. Throws
   * `too_many_watchers`, and `shutting_down` when the node stops.
   */
  async wait({ name, after = 0, waitMs, gone }: LeaderPoll): Promise<boolean> {
    const leaders = this.#leaders
    const hasNews = () => revisionOf(leaders.first(name)) !== after
    if (hasNews()) return true
    if (waitMs === 0) return false
    // No change is missed: the check above and the subscription run in one turn of the event loop.
    const news = await this.#waits.wait<true>({
      waitMs,
      gone,
      listen: (tell) =>
        leaders.subscribe(name, () => {
          if (hasNews()) tell(true)
        }),
    })
    return news === true
  }
}
