/**
 * Decides from a series of readings when a waiting agent may take its machine's name back. The agent
 * must not take the name from an agent that still runs, or the two would take turns. Pure.
 *
 * @module
 */

/**
 * What a node says about the agent that has the name.
 *
 * - `taken`: that agent is registered.
 * - `ended`: the node remembers that its registration was cancelled or has expired.
 * - `silent`: the node has no record of it, as after a loss of data, or only protection keeps it.
 * - `queued`: it is gone, but an agent that started earlier is waiting too.
 * - `unanswered`: the request has failed.
 */
export type NameReading = 'taken' | 'ended' | 'silent' | 'queued' | 'unanswered'

/** A running agent renews its machine within 30 s, and repeats a failed request within 5 s. */
export const SILENCE_MS = 45_000

export class NameClaim {
  /** The time of the first of the consecutive readings in which the name was free. */
  #freeSinceMs: number | undefined
  /** Whether another running agent may be about to register: after an outage, or from the queue. */
  #isInDoubt = false

  /**
   * Returns whether the agent may register now. That takes at least two readings, since an agent
   * that returns leaves the queue a moment before it registers.
   */
  isDueAfter(reading: NameReading, nowMs: number): boolean {
    if (reading === 'taken') this.#isInDoubt = false
    else if (reading !== 'ended') this.#isInDoubt = true
    if (reading !== 'ended' && reading !== 'silent') {
      this.#freeSinceMs = undefined
      return false
    }
    if (this.#freeSinceMs === undefined) {
      this.#freeSinceMs = nowMs
      return false
    }
    return !this.#isInDoubt || nowMs - this.#freeSinceMs >= SILENCE_MS
  }
}
