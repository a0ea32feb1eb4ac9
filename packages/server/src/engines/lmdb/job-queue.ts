/**
 * The queue of commits: its limits, and the size of a group.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import type { Clock } from '@rollcall/runtime'
import { unavailable } from '../../catalog/engine/refusals.ts'
import type { WriteGroup } from './group.ts'

/** Limits of the queue. */
const QUEUE = { jobs: 20_000, bytes: 256 * 1_024 * 1_024 }
/** Limits of a group. */
const GROUP = { jobs: 1_000, bytes: 4 * 1_024 * 1_024, writes: 8_000, ms: 15 }

export interface Job {
  readonly bytes: number
  /** The prefixes below which the job reads all keys. */
  readonly prefixes: readonly string[]
  /** Whether the job is also possible on a full disk, because it frees space. */
  readonly isFreeing: boolean
  readonly decide: (group: WriteGroup) => unknown
  readonly resolve: (answer: unknown) => void
  readonly reject: (error: unknown) => void
}

/** A decided job. `settle` answers its caller, once the group is on disk. */
export interface DecidedJob {
  readonly job: Job
  readonly settle: () => void
}

export class JobQueue {
  #jobs: Job[] = []
  #bytes = 0

  get length(): number {
    return this.#jobs.length
  }

  /** Whether the queue has no space for this many more bytes. */
  isFullFor(bytes: number): boolean {
    return this.#jobs.length >= QUEUE.jobs || this.#bytes + bytes > QUEUE.bytes
  }

  add(job: Job): void {
    this.#jobs.push(job)
    this.#bytes += job.bytes
  }

  /** The prefixes of the jobs that may be in the next group. */
  get prefixes(): readonly string[] {
    return this.#jobs.slice(0, GROUP.jobs).flatMap(({ prefixes }) => prefixes)
  }

  reject(error: RegistryError, isRejected: (job: Job) => boolean = () => true): void {
    const rejected = this.#jobs.filter(isRejected)
    this.#jobs = this.#jobs.filter((job) => !isRejected(job))
    for (const job of rejected) {
      this.#bytes -= job.bytes
      job.reject(error)
    }
  }

  /** Decides the jobs of the next group, at least one, and removes them from the queue. */
  decideInto(group: WriteGroup, io: Pick<Clock, 'monotonicMs'>): DecidedJob[] {
    const startMs = io.monotonicMs()
    const decided: DecidedJob[] = []
    let bytes = 0
    for (const job of this.#jobs) {
      const isFull =
        decided.length >= GROUP.jobs ||
        bytes + job.bytes > GROUP.bytes ||
        group.writes >= GROUP.writes ||
        io.monotonicMs() - startMs >= GROUP.ms
      if (isFull && decided.length > 0) break
      bytes += job.bytes
      decided.push(decideOne(job, group))
    }
    this.#jobs = this.#jobs.slice(decided.length)
    this.#bytes -= bytes
    return decided
  }
}

export function tooBusy(): RegistryError {
  const message = 'Too many commits are waiting for the disk; send fewer, or try again later.'
  return unavailable(message, 'queue_full')
}

function decideOne(job: Job, group: WriteGroup): DecidedJob {
  const { writes } = group
  try {
    const answer = job.decide(group)
    return { job, settle: () => job.resolve(answer) }
  } catch (error) {
    // A job must not be written partially, so the whole group is discarded.
    if (group.writes !== writes) group.failure ??= { error }
    return { job, settle: () => job.reject(error) }
  }
}
