/**
 * The loop that writes to the file. It takes the waiting commits, evaluates them as a group, writes
 * them to disk and acknowledges them. Between two groups, the file contains exactly the
 * acknowledged commits, so reads and slices of long-running work run at that time.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { deferred, inSlices, messageOf, pause, type Clock } from '@rollcall/runtime'
import type { RevisionFeed } from '../../catalog/engine/revision-feed.ts'
import { RequestGatherer } from '../../catalog/engine/gathering.ts'
import type { LeaseBook } from '../../catalog/engine/lease-book.ts'
import { shuttingDown } from '../../catalog/engine/refusals.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { readAhead, StoredContent } from './content.ts'
import { WriteGroup } from './group.ts'
import type { Health } from './health.ts'
import { JobQueue, tooBusy, type DecidedJob } from './job-queue.ts'
import { growthOf, type SpaceReserve } from './space-reserve.ts'
import type { StoredState } from './state.ts'
import type { Store, StoreWrite } from './store.ts'

/** After this time without an answer, the disk counts as not responding. */
const DISK_TIMEOUT_MS = 10_000
/**
 * Approximate number of keys to read ahead for a group. Only a group with many deletes needs more.
 */
const READ_AHEAD_KEYS = 10_000
/**
 * A group with more writes is processed in several turns of the event loop, so that heartbeats are
 * not delayed.
 */
const WIDE_GROUP = 500

export interface CommitterOptions {
  readonly store: Store
  readonly book: LeaseBook
  readonly feed: RevisionFeed
  readonly health: Health
  readonly reserve: SpaceReserve
  readonly metrics: Metrics | undefined
  /** Measures how long the disk takes. */
  readonly io: Clock
  readonly state: StoredState
}

export interface SubmitOptions {
  /** The job may read all keys below these prefixes. */
  readonly prefixes?: readonly string[]
  /** The job frees space, so it is also possible on a full disk. */
  readonly isFreeing?: boolean
}

export class Committer {
  readonly #options: CommitterOptions
  #state: StoredState
  #content: StoredContent
  readonly #queue = new JobQueue()
  readonly #gathering: RequestGatherer
  readonly #tasks: (() => Promise<void>)[] = []
  readonly #quiet: (() => void)[] = []
  #group: WriteGroup | undefined
  #groupEnd: Promise<void> = Promise.resolve()
  #working: Promise<void> | undefined
  #isClosed = false

  constructor(options: CommitterOptions) {
    this.#options = options
    this.#state = options.state
    this.#gathering = new RequestGatherer(options.io, () => this.#queue.length)
    this.#content = new StoredContent(options.store, options.state)
  }

  /** The state after the last acknowledged group. */
  get state(): StoredState {
    return this.#state
  }

  get content(): StoredContent {
    return this.#content
  }

  /**
   * Queues a job. `decide` is called when it is the job's turn, and the promise resolves with its
   * result once the group is on disk. If `decide` throws, it must not have changed the group, and
   * only this job is rejected.
   */
  submit<T>(
    bytes: number,
    decide: (group: WriteGroup) => T,
    { prefixes = [], isFreeing = false }: SubmitOptions = {},
  ): Promise<T> {
    const refusal = this.#refusal(bytes, isFreeing)
    if (refusal) return Promise.reject(refusal)
    return new Promise((resolve, reject) => {
      this.#queue.add({
        bytes,
        prefixes,
        isFreeing,
        decide,
        resolve: resolve as (answer: unknown) => void,
        reject,
      })
      this.#gathering.came()
      this.#work()
    })
  }

  /**
   * Runs a slice of long work that writes to the file, between two groups. On a full disk, only a
   * task that frees space is possible.
   */
  alone<T>(task: () => Promise<T>, isFreeing = false): Promise<T> {
    const refusal = this.#refusal(0, isFreeing)
    return refusal ? Promise.reject(refusal) : this.aloneAlways(task)
  }

  /** Like `alone`, but also runs while the file is not writable. */
  aloneAlways<T>(task: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#tasks.push(() => task().then(resolve, reject))
      this.#work()
    })
  }

  /** Writes the deletes of a task, also on a full disk. */
  async writeFreeing(writes: readonly StoreWrite[]): Promise<void> {
    await this.#checkSpace(writes, true)
    await this.write(writes)
  }

  /** Writes on behalf of a task. If the write fails, the engine becomes unavailable. */
  async write(writes: readonly StoreWrite[]): Promise<void> {
    try {
      await this.#keep(writes)
    } catch (error) {
      this.#options.health.writeFailed(error)
      throw this.#options.health.refusal() ?? error
    }
    this.#options.health.look()
  }

  /**
   * Like `write`, for the state that activates a restore. Throws `outcome_unknown` if the restore
   * may turn out to be active after the next start.
   */
  async writeActivation(writes: readonly StoreWrite[], revision: number): Promise<void> {
    const { store, health } = this.#options
    try {
      await this.write(writes)
    } catch (error) {
      const inFile = store.state()
      if (typeof inFile !== 'object' || inFile.revision < revision) throw error
      health.set(notSynced(error))
      throw outcomeUnknown()
    }
  }

  /** Throws `shutting_down`. */
  checkOpen(): void {
    if (this.#isClosed) throw shuttingDown()
  }

  /** Runs `read` between two groups, when the file contains exactly the acknowledged commits. */
  between<T>(read: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      const act = () => {
        try {
          resolve(read())
        } catch (error) {
          reject(error)
        }
      }
      if (this.#group) this.#quiet.push(act)
      else act()
    })
  }

  /** Resolves when no group in progress is revoking any of these leases. */
  async leasesSettled(ids: readonly number[]): Promise<void> {
    while (ids.some((id) => this.#group?.ended.has(id) === true)) await this.#groupEnd
  }

  /** Uses a state that a task has written. */
  adopt(state: StoredState): void {
    const isOther = state.generation !== this.#state.generation
    this.#state = state
    if (isOther) this.#content = new StoredContent(this.#options.store, state)
  }

  /**
   * Rejects all new work. Resolves to true when all running work has finished, and to false if the
   * disk does not respond.
   */
  async close(): Promise<boolean> {
    const { health } = this.#options
    const isSilent = () => health.broken?.reason === 'not_responding'
    this.#isClosed = true
    this.#queue.reject(shuttingDown())
    const silence = new Promise<void>((resolve) => {
      const listen = () => {
        if (isSilent()) resolve()
      }
      health.onChange(listen)
      listen()
    })
    await Promise.race([this.#working, silence])
    return !isSilent()
  }

  /** Rejects the waiting commits that are impossible while the file is not writable. */
  rejectWaiting(): void {
    const { health } = this.#options
    const refusal = health.refusal()
    if (refusal) this.#queue.reject(refusal, (job) => !health.isFull || !job.isFreeing)
  }

  #refusal(bytes: number, isFreeing: boolean): RegistryError | undefined {
    const { health } = this.#options
    if (this.#isClosed) return shuttingDown()
    if (this.#queue.isFullFor(bytes)) return tooBusy()
    return isFreeing && health.isFull ? undefined : health.refusal()
  }

  #work(): void {
    this.#working ??= this.#run()
  }

  async #run(): Promise<void> {
    while (this.#queue.length > 0 || this.#tasks.length > 0) {
      await this.#gathering.gather()
      if (this.#queue.length > 0) await this.#runGroup()
      for (const read of this.#quiet.splice(0)) read()
      await this.#tasks.shift()?.()
    }
    // Reset in the same turn as the loop's last check, so that the next job starts a new run.
    this.#working = undefined
  }

  async #runGroup(): Promise<void> {
    const { store, book, metrics, io } = this.#options
    const startedMs = io.monotonicMs()
    const group = new WriteGroup({ store, content: this.#content, book }, this.#state)
    const { promise, resolve: ended } = deferred()
    this.#groupEnd = promise
    this.#group = group
    await this.#readAhead(group)
    const decided = this.#queue.decideInto(group, io)
    const jobs = decided.length
    try {
      if (group.failure) throw group.failure.error
      if (!group.isEmpty) {
        await this.#keepGroup(group, decided)
        metrics?.commitGroup.observe(jobs)
      }
      this.#group = undefined
      for (const { settle } of decided) settle()
    } catch (error) {
      this.#group = undefined
      this.#rejectGroup(decided, error)
    }
    ended()
    this.#gathering.ended(jobs, io.monotonicMs() - startedMs)
  }

  /** On a full disk, jobs that free space are tried again without the others. */
  #rejectGroup(decided: readonly DecidedJob[], error: unknown): void {
    const isMixed = this.#options.health.isFull && !isFreeing(decided)
    for (const { job } of decided) {
      if (isMixed && job.isFreeing) this.#queue.add(job)
      else job.reject(error)
    }
  }

  async #checkSpace(writes: readonly StoreWrite[], isFreeing: boolean): Promise<void> {
    const { reserve, health } = this.#options
    if (!(await reserve.provide(growthOf(writes), isFreeing))) throw health.diskFull()
  }

  async #readAhead(group: WriteGroup): Promise<void> {
    let left = READ_AHEAD_KEYS
    for (const prefix of new Set(this.#queue.prefixes)) {
      const heads = await readAhead(this.#content, prefix, this.#options.io)
      if (heads) group.knows(prefix, heads)
      left -= heads?.length ?? 0
      if (left <= 0) return
    }
  }

  async #encode(group: WriteGroup): Promise<readonly StoreWrite[]> {
    const { io } = this.#options
    const writes: StoreWrite[] = []
    await this.#turnIfWide(group)
    await inSlices(io, group.encode(), (write) => writes.push(write))
    await this.#turnIfWide(group)
    return writes
  }

  async #turnIfWide({ writes }: WriteGroup): Promise<void> {
    if (writes > WIDE_GROUP) await pause(this.#options.io, 0)
  }

  /**
   * Writes a group to disk. If it was not written, or may not have been, throws the error for all
   * its jobs.
   */
  async #keepGroup(group: WriteGroup, decided: DecidedJob[]): Promise<void> {
    const { store, health } = this.#options
    const writes = await this.#encode(group)
    await this.#checkSpace(writes, isFreeing(decided))
    try {
      await this.#keep(writes, () => {
        // Remove the jobs from `decided`, so that none of them is retried.
        for (const { job } of decided.splice(0)) job.reject(outcomeUnknown())
      })
      await this.#turnIfWide(group)
    } catch (error) {
      const inFile = store.state()
      const isVisible = typeof inFile === 'object' && inFile.revision > this.#state.revision
      if (!isVisible) {
        health.writeFailed(error)
        throw health.refusal() ?? error
      }
      health.set(notSynced(error))
      this.#apply(group)
      throw outcomeUnknown()
    }
    this.#apply(group)
    health.look()
    if (health.broken?.reason === 'folder_gone') throw outcomeUnknown()
  }

  /** Writes to disk. If the disk does not respond, reports that and keeps waiting. */
  async #keep(writes: readonly StoreWrite[], onSilence = () => {}): Promise<void> {
    const { store, io, health } = this.#options
    let isSilent = false
    const cancel = io.after(DISK_TIMEOUT_MS, () => {
      isSilent = true
      health.set(notResponding())
      onSilence()
    })
    try {
      await store.write(writes)
    } finally {
      cancel()
      if (isSilent && health.broken?.reason === 'not_responding') health.set(undefined)
    }
  }

  #apply(group: WriteGroup): void {
    const { book, feed } = this.#options
    this.#state = group.state
    for (const [lease, by] of group.leaseKeyChanges) this.#content.addLeaseKeys(lease, by)
    for (const id of group.ended) {
      book.remove(id)
      this.#content.forgetLease(id)
    }
    for (const lease of group.granted.values()) book.add(lease)
    feed.publish(group.batches)
  }
}

function isFreeing(decided: readonly DecidedJob[]): boolean {
  return decided.every(({ job }) => job.isFreeing)
}

function notResponding() {
  const message = `The disk has not responded for ${DISK_TIMEOUT_MS} ms; check it.`
  return { reason: 'not_responding', message } as const
}

function notSynced(error: unknown) {
  const reason = messageOf(error)
  const message = `The disk may have lost a write (${reason}); check it, then restart the server.`
  return { reason: 'not_synced', message } as const
}

function outcomeUnknown(): RegistryError {
  const message =
    'The disk did not confirm the commit, which may have been written; read before you repeat it.'
  return new RegistryError('outcome_unknown', message)
}
