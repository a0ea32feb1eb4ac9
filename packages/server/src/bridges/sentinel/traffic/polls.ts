/**
 * Calls the machines of one application when a request needs their data. Nothing runs between
 * requests, and however many requests there are, at most one call to each machine is open at a
 * time.
 *
 * @module
 */

import { within, type Clock } from '@rollcall/runtime'
import type { CalledMachine } from '../callers.ts'

export interface PollsOptions {
  /** Updates the data of a machine. Returns the reason if it fails. */
  readonly fetch: (machine: CalledMachine) => Promise<string | undefined>
  /** Returns the maximum age at which fetched data is reused. */
  readonly everyMs: () => number
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
}

interface Poll {
  startedMs: number
  running: Promise<void> | undefined
  /** When the last fetch that succeeded had started. */
  fetchedMs: number
  problem: string | undefined
  /** Whether the last fetch failed, and took long to do so. */
  hasHung: boolean
}

/**
 * The longest time that a request waits for machines. An answer that arrives later serves the next
 * request.
 */
export const WAIT_MS = 1_000
const RETRY_AFTER_MS = 5_000
/** Data that is this much older than `everyMs` counts as missing. */
const LATE_MS = 3_000

export class Polls {
  readonly #options: PollsOptions
  #polls = new Map<string, Poll>()

  constructor(options: PollsOptions) {
    this.#options = options
  }

  /**
   * Fetches the data that is due, and forgets machines that are not in the list. It does not wait
   * for machines whose last fetch hung.
   */
  async refresh(machines: readonly CalledMachine[]): Promise<void> {
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    this.#polls = new Map(machines.map((machine) => [machine.id, this.#start(machine, nowMs)]))
    const expected = [...this.#polls.values()].flatMap(({ running, hasHung, startedMs }) =>
      running && !hasHung && nowMs - startedMs < WAIT_MS ? [running] : [],
    )
    await within(Promise.all(expected), { clock, ms: WAIT_MS })
  }

  /**
   * Maps each machine of the last `refresh` to the reason why its data is missing, or to undefined
   * if the data is there.
   */
  problems(): Map<string, string | undefined> {
    const { clock, everyMs } = this.#options
    const oldestMs = clock.monotonicMs() - everyMs() - LATE_MS
    const problemOf = ({ problem, fetchedMs }: Poll) =>
      problem ?? (fetchedMs < oldestMs ? 'it has not answered yet' : undefined)
    return new Map([...this.#polls].map(([id, poll]) => [id, problemOf(poll)]))
  }

  #start(machine: CalledMachine, nowMs: number): Poll {
    const { fetch, everyMs, clock } = this.#options
    const poll: Poll = this.#polls.get(machine.id) ?? {
      startedMs: -Infinity,
      running: undefined,
      fetchedMs: -Infinity,
      problem: undefined,
      hasHung: false,
    }
    const pauseMs = Math.max(everyMs(), poll.problem === undefined ? 0 : RETRY_AFTER_MS)
    if (poll.running || nowMs - poll.startedMs < pauseMs) return poll
    poll.startedMs = nowMs
    poll.running = fetch(machine).then((problem) => {
      poll.running = undefined
      poll.problem = problem
      poll.hasHung = problem !== undefined && clock.monotonicMs() - nowMs >= WAIT_MS
      if (problem === undefined) poll.fetchedMs = nowMs
    })
    return poll
  }
}
