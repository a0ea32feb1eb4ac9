/**
 * Decides whether a watcher of keys is still running while it has no open watch. A client may be
 * between two long polls, reconnect, poll at intervals, or poll several prefixes in turn. The node
 * therefore measures the pauses of each polling client, and waits accordingly.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import { chainOf, type NameUse, type UseTable, type Who } from './use-table.ts'

/** The time in which any client is expected to reconnect, or to send its next poll. */
const RETURN_WITHIN_S = 30
/** A poll after a longer pause is treated as the first poll of a new process. */
const PAUSE_MAX_S = 3_600
/** How long a client may take to poll all its prefixes in turn. Spring waits 55 s for each. */
const ROUND_MAX_S = 600

type PollTimes = Pick<NameUse, 'watches' | 'lastS' | 'polledS' | 'pauseS'>

/**
 * Records the pause before a poll. Call it before the poll counts as open. Each later poll halves
 * the recorded pause, so that a single outage is not mistaken for the polling interval. A client
 * that gets a change often polls again at once, so all polls within one second count as one poll.
 */
export function notePoll(use: PollTimes, nowS: number): void {
  if (use.polledS === nowS) return
  const pauseS = use.watches > 0 ? 0 : nowS - use.lastS
  use.pauseS = pauseS > PAUSE_MAX_S ? 0 : Math.max(pauseS, Math.floor(use.pauseS / 2))
  use.polledS = nowS
}

/**
 * Whether a client counts as running. `idleS` is the time since its last watch ended. A node of an
 * earlier release reports no pause. The clients of such a node count as running, because omitting
 * them could wrongly report that a change has reached all watchers.
 */
export function isRunning(idleS: number, pauseS: number | undefined): boolean {
  return pauseS === undefined || idleS <= RETURN_WITHIN_S + 2 * pauseS
}

/**
 * The clients that currently long-poll some prefix. Spring Cloud Consul polls its prefixes in turn. In
 * its first round no pause is known yet, and only the poll of another prefix shows that it is running.
 */
export class PrefixPollers {
  readonly #ids = new Set<string>()
  readonly #nowS: number

  constructor(nowS: number) {
    this.#nowS = nowS
  }

  *read(table: UseTable): Steps {
    for (const { uses } of table.subjects(['prefix'])) {
      for (const [claim, byAddress] of uses) {
        for (const [address, first] of byAddress) {
          for (const use of chainOf(first).filter((one) => this.#isPolling(one))) {
            this.#ids.add(idOf(use, { address, claim }))
          }
          yield 1
        }
      }
    }
  }

  /**
   * Returns the pause to report for a watcher. For a client that is polling its prefixes in turn,
   * the pause is at least its current idle time.
   */
  pauseOf(use: NameUse, client: Pick<Who, 'address' | 'claim'>): number {
    const idleS = this.#nowS - use.lastS
    const isInRound = isLongPoll(use) && idleS <= ROUND_MAX_S && this.#ids.has(idOf(use, client))
    return isInRound ? Math.max(use.pauseS, idleS) : use.pauseS
  }

  #isPolling(use: NameUse): boolean {
    return isLongPoll(use) && (use.watches > 0 || this.#nowS - use.lastS <= RETURN_WITHIN_S)
  }
}

/** Streams and Nacos listeners have probes. A long poll by revision has none. */
function isLongPoll({ probes }: NameUse): boolean {
  return probes === undefined
}

function idOf(use: NameUse, { address, claim }: Pick<Who, 'address' | 'claim'>): string {
  return `${address} ${use.protocol} ${use.principal} ${claim}`
}
