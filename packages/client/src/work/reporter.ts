/**
 * Reports to the group which shards a member has released, that it leaves, and which shards fail.
 *
 * One request is under way at a time, and contains the whole current state. So the number of writes
 * does not grow with the number of shards.
 *
 * @module
 */

import {
  FAILURE_LIMITS,
  hasCode,
  isRegistryError,
  type AssignmentView,
  type JoinedMember,
  type ReportBody,
} from '@rollcall/protocol'
import { Bell } from '@rollcall/runtime'
import { retryBackoff, type WorkParts } from './retries.ts'
import type { ShardRuns } from './shard-runs.ts'

/** The pause after a report. Each shard in it adds a millisecond. */
const PAUSE_MS = 100
/** Shards often fail together. */
const COLLECT_FAILURES_MS = 500
const FAILURES_EVERY_MS = 5_000

export interface ReporterOptions {
  readonly joined: JoinedMember
  readonly runs: Pick<ShardRuns, 'stopping'>
  /** Whether the member may return after it has left. */
  readonly returns: boolean
}

export class Reporter {
  readonly #parts: WorkParts
  readonly #options: ReporterOptions
  /** The last error of each failing shard. */
  readonly #errors = new Map<string, string>()
  #assignment: Pick<AssignmentView, 'generation' | 'revoking'> = { generation: 0, revoking: [] }
  #isLeaving = false
  #sequence = 0
  /** What was last reported to the group, to detect changes. */
  readonly #told = { releases: '', failures: '', generation: 0 }
  #failuresAtMs = { sent: -Infinity, due: Infinity }
  readonly #bell = new Bell()

  constructor(parts: WorkParts, options: ReporterOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** Records an assignment. Call this after `ShardRuns.follow` with the same assignment. */
  follow({ generation, revoking }: AssignmentView): void {
    this.#assignment = { generation, revoking }
    this.look()
  }

  /** Call it when all runs have been aborted, and no more can begin. */
  leave(): void {
    this.#isLeaving = true
    this.look()
  }

  failed(shard: string, error: string): void {
    const { errorCharacters } = FAILURE_LIMITS
    const text = error.length > errorCharacters ? `${error.slice(0, errorCharacters - 1)}…` : error
    if (this.#errors.get(shard) === text) return
    this.#errors.set(shard, text)
    this.look()
  }

  /** Returns whether the shard counted as failing. */
  recovered(shard: string): boolean {
    const wasFailing = this.#errors.delete(shard)
    if (wasFailing) this.look()
    return wasFailing
  }

  /** Sends a report if one is due now. */
  look(): void {
    this.#bell.ring()
  }

  /** Reports until `signal` aborts. Rejects if the membership has ended. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, log } = this.#parts
    const backoff = retryBackoff(random)
    while (!signal.aborted) {
      const waitMs = this.#dueInMs()
      if (waitMs > 0) {
        await this.#bell.wait(clock, waitMs, signal)
        continue
      }
      try {
        const pauseMs = PAUSE_MS + this.#options.runs.stopping.length
        await this.#send(signal)
        backoff.reset()
        await clock.sleep(pauseMs, signal)
      } catch (error) {
        if (signal.aborted || !isRegistryError(error) || error.code === 'lease_lost') throw error
        log.warn({ reason: error.message }, 'could not report to the worker group, retrying')
        await clock.sleep(backoff.nextMs(), signal)
      }
    }
  }

  #dueInMs(): number {
    const releases = this.#releases()
    if (releases !== '' && releases !== this.#told.releases) return 0
    const nowMs = this.#parts.clock.monotonicMs()
    const { sent, due } = this.#failuresAtMs
    const soonest = Math.max(nowMs + COLLECT_FAILURES_MS, sent + FAILURES_EVERY_MS)
    const isTold = failuresText(this.#failures()) === this.#told.failures
    this.#failuresAtMs.due = isTold ? Infinity : Math.min(due, soonest)
    return this.#failuresAtMs.due - nowMs
  }

  /** A text that changes when more shards are released; empty if there are none. */
  #releases(): string {
    const { generation, revoking } = this.#assignment
    const stopping = new Set(this.#options.runs.stopping)
    // Without runs, the member leaves at once.
    if (this.#isLeaving) return stopping.size === 0 ? '' : `${generation} leaving ${stopping.size}`
    const released = revoking.filter((shard) => !stopping.has(shard)).length
    return released === 0 ? '' : `${generation} ${released}`
  }

  #failures(): Failures {
    const failures = []
    for (const [shard, error] of this.#errors) {
      if (failures.push({ shard, error }) === FAILURE_LIMITS.perMember) break
    }
    return { failing: this.#errors.size, failures }
  }

  async #send(signal: AbortSignal): Promise<void> {
    const { client, clock } = this.#parts
    const {
      joined,
      runs: { stopping },
      returns,
    } = this.#options
    const { generation, revoking } = this.#assignment
    const releases = this.#releases()
    const failures = this.#failures()
    this.#sequence += 1
    const leaving = this.#isLeaving && { leaving: true, returns }
    const report = { sequence: this.#sequence, generation, stopping, ...leaving, ...failures }
    try {
      await client.groups.report(joined, report, { signal })
      this.#told.failures = failuresText(failures)
    } catch (error) {
      if (!hasCode(error, 'route_not_found')) throw error
      // Nodes of 0.2.0 release only whole generations, and that deletes an earlier report.
      const isDone = revoking.length > 0 && !revoking.some((shard) => stopping.includes(shard))
      if (isDone && generation > this.#told.generation) {
        await client.groups.acknowledge(joined, generation, { signal })
        this.#told.generation = generation
        if (failures.failing > 0) this.#told.failures = UNKNOWN
      }
    }
    this.#told.releases = releases
    this.#failuresAtMs = { sent: clock.monotonicMs(), due: Infinity }
  }
}

type Failures = Required<Pick<ReportBody, 'failing' | 'failures'>>

const UNKNOWN = '?'

function failuresText(failures: Failures): string {
  return failures.failing === 0 ? '' : JSON.stringify(failures)
}
