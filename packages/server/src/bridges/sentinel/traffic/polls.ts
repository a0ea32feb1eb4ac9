/**
 * Calls the machines of one application when a request needs their data. Nothing runs between
 * requests, and any number of requests cause at most one call of a machine at a time.
 *
 * @module
 */

import { within, type Clock } from '@rollcall/runtime'
import type { CalledMachine } from '../callers.ts'

export interface PollsOptions {
  /** Updates the data of a machine. Returns the reason if it fails. */
  readonly fetch: (machine: CalledMachine) => Promise<string | undefined>
  /** The age up to which data is used again. */
  readonly everyMs: number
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

/** A request waits no longer for machines. A later answer serves the next request. */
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

  /** Fetches what is due, and forgets other machines. Does not wait for those that hung before. */
  async refresh(machines: readonly CalledMachine[]): Promise<void> {
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    this.#polls = new Map(machines.map((machine) => [machine.id, this.#start(machine, nowMs)]))
    const expected = [...this.#polls.values()].flatMap(({ running, hasHung, startedMs }) =>
      running && !hasHung && nowMs - startedMs < WAIT_MS ? [running] : [],
    )
    await within(Promise.all(expected), { clock, ms: WAIT_MS })
  }

  /** By the machines of the last `refresh`: why their data is missing, or undefined if it is not. */
  problems(): Map<string, string | undefined> {
    const { clock, everyMs } = this.#options
    const oldestMs = clock.monotonicMs() - everyMs - LATE_MS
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
    const pauseMs = poll.problem === undefined ? everyMs : RETRY_AFTER_MS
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
