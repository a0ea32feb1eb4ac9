/**
 * Sends commits to etcd. All waiting commits share the next transaction, and only one transaction
 * is in flight. `DESIGN.md` explains how the outcome is determined when a response is lost.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { Backoff } from '@rollcall/runtime'
import { RequestGatherer } from '../../../catalog/engine/gathering.ts'
import { leaseNotFound } from '../../../catalog/engine/lease-terms.ts'
import type { Commit, CommitResult } from '../../../catalog/engine.ts'
import { shuttingDown, unavailable } from '../../../catalog/engine/refusals.ts'
import type { Metrics } from '../../../telemetry/index.ts'
import { decodeState, type EtcdParts, type State } from '../local-state.ts'
import { batchRequest, type BatchRequest } from './batch-request.ts'
import { commitRequest, leasesOf } from './commit-request.ts'
import { cutBatch, type BatchPart } from './cut-batch.ts'
import { asRefusal, engineFull, EtcdFailure, outcomeUnknown } from '../client/etcd-failure.ts'
import { footprintOf, type Footprint } from './footprint.ts'
import { generationChanged } from '../generation.ts'
import type { ResponseOp, TxnResponse } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { done, settleAnswered, settleUnanswered, type Job } from './settling.ts'

/** Limits of the queue. */
const QUEUE = { jobs: 20_000, bytes: 256 * 1_024 * 1_024 }
/** How long a batch is retried before its outcome is reported as unknown. */
const CERTAIN_WITHIN_MS = 10_000
const RESEND = { firstMs: 50, maxMs: 1_000 }
const NOTHING: Footprint = {
  reads: { keys: new Set(), prefixes: [] },
  writes: { keys: new Set(), prefixes: [] },
}

export interface CommitterOptions extends EtcdParts {
  readonly metrics: Metrics | undefined
}

/** An internal write of the engine. It shares batches with commits. */
export interface OwnRequest extends BatchPart {
  readonly bytes: number
  /** Two requests with the same `serial` never share a batch. */
  readonly serial: string
}

export class Committer {
  readonly #options: CommitterOptions
  readonly #closing = new AbortController()
  #queue: Job[] = []
  #bytes = 0
  readonly #gathering: RequestGatherer
  #running: Promise<void> | undefined

  constructor(options: CommitterOptions) {
    this.#options = options
    this.#gathering = new RequestGatherer(options.clock, () => this.#queue.length)
  }

  /** Sends a commit that has passed `checkCommit`, which returned `bytes`. */
  async commit(commit: Commit, bytes: number): Promise<CommitResult> {
    const { local } = this.#options
    this.checkOpen()
    await local.ensure()
    const { requests, width, decode } = commitRequest(local.place, commit)
    const footprint = footprintOf(commit)
    return await this.#submit({
      requests,
      width,
      bytes,
      footprint,
      decode,
      commit,
      serial: commit.serial,
    })
  }

  async own(own: OwnRequest): Promise<CommitResult> {
    this.checkOpen()
    await this.#options.local.ensure()
    const decode = (_: readonly ResponseOp[], revision: number) => done(revision)
    const fixed = { footprint: NOTHING, decode, commit: undefined }
    return await this.#submit({ ...own, ...fixed })
  }

  checkOpen(): void {
    if (this.#closing.signal.aborted) throw shuttingDown()
  }

  /** Waits for the batch in flight, whose outcome may be unknown, and rejects the queue. */
  async close(): Promise<void> {
    this.#closing.abort()
    this.#rejectQueue(shuttingDown())
    await this.#running
  }

  #submit(job: Omit<Job, 'resolve' | 'reject' | 'generation'>): Promise<CommitResult> {
    this.checkOpen()
    if (this.#queue.length >= QUEUE.jobs || this.#bytes + job.bytes > QUEUE.bytes) throw tooBusy()
    const { generation } = this.#options.local
    return new Promise((resolve, reject) => {
      // Keep the spread last. If it comes first, V8 gives each job its own hidden class, and every
      // access to a job is slow.
      this.#queue.push({ generation, resolve, reject, ...job })
      this.#bytes += job.bytes
      this.#gathering.came()
      this.#pump()
    })
  }

  #pump(): void {
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined
      if (this.#queue.length > 0) this.#pump()
    })
  }

  async #run(): Promise<void> {
    const { local, clock } = this.#options
    while (this.#queue.length > 0) {
      await this.#gathering.gather()
      try {
        await local.ensure()
      } catch (error) {
        this.#rejectQueue(error)
        return
      }
      const { taken, left } = cutBatch(this.#queue)
      this.#queue = left
      for (const { bytes } of taken) this.#bytes -= bytes
      const startedMs = clock.monotonicMs()
      await local.useLane(() => this.#sendCurrent(taken))
      this.#gathering.ended(taken.length, clock.monotonicMs() - startedMs)
    }
  }

  async #sendCurrent(jobs: readonly Job[]): Promise<void> {
    const { local } = this.#options
    try {
      // The previous batch, or the other half of a split batch, may have left the lane's revision
      // unknown.
      await local.ensure()
      const { generation } = local
      const current = jobs.filter((job) => job.generation === generation)
      for (const job of jobs) if (job.generation !== generation) job.reject(generationChanged())
      if (local.isLaneOld) await this.#sendDeletes(current)
      else if (current.length > 0) await this.#send(current)
    } catch (error) {
      for (const job of jobs) job.reject(asRefusal(error))
    }
  }

  async #send(jobs: readonly Job[]): Promise<void> {
    const { client, local, clock, random, metrics } = this.#options
    const batch = batchRequest(local, jobs)
    const backoff = new Backoff({ ...RESEND, random })
    const giveUpMs = clock.monotonicMs() + CERTAIN_WITHIN_MS
    let mayBeDone = false
    for (;;) {
      try {
        const send = (): Promise<TxnResponse> => client.call(METHODS.txn, batch.request)
        const response = await (local.rollbacks ? local.rollbacks.write(send) : send())
        metrics?.commitGroup.observe(jobs.length)
        await this.#answered(jobs, { batch, mayBeDone }, response)
        return
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        const isLost = error.kind === 'no_answer'
        if (!isLost && error.kind !== 'busy') {
          await this.#refused(jobs, { batch, mayBeDone }, error)
          return
        }
        mayBeDone ||= isLost
        const hasTime = clock.monotonicMs() < giveUpMs
        if (hasTime && (await clock.sleep(backoff.nextMs(), this.#closing.signal))) continue
        local.doubtLane()
        throw mayBeDone ? outcomeUnknown() : error
      }
    }
  }

  async #answered(jobs: readonly Job[], sent: Sent, response: TxnResponse): Promise<void> {
    const { local } = this.#options
    const { batch } = sent
    if (response.succeeded) {
      const etcdRevision = Number(response.header?.revision)
      if (batch.putsLane) local.laneIsAt(etcdRevision)
      const { place } = batch
      settleAnswered(jobs, batch.answers(response), { place, etcdRevision })
      return
    }
    const { generation, lane } = decodeState(response)
    if (lane && lane.value.toString() === batch.id) {
      local.laneIsAt(Number(lane.mod_revision))
      await this.#replay(jobs, batch)
      return
    }
    if (Number(lane?.mod_revision ?? 0) !== local.laneRevision) {
      throw this.#laneMoved({ generation, lane }, sent)
    }
    local.found(generation, batch.place.generation)
    throw generationChanged()
  }

  async #replay(jobs: readonly Job[], { place }: BatchRequest): Promise<void> {
    const { client, local, log } = this.#options
    log.info({ commits: jobs.length }, 'etcd executed a batch whose answer was lost')
    await settleUnanswered(client, jobs, { place, etcdRevision: local.laneRevision })
  }

  /** Returns the error for a lane that another write has changed. */
  #laneMoved({ generation, lane }: State, { mayBeDone }: Sent): RegistryError {
    const { local } = this.#options
    local.doubtLane()
    if (local.isOurs(lane)) {
      return unavailable('A delayed earlier write overtook this commit; try again.', 'late_commit')
    }
    const error = local.isTaken({ generation, lane }) ? local.laneIsTaken() : generationChanged()
    // The batch may have been executed before the lane changed.
    return mayBeDone ? outcomeUnknown() : error
  }

  async #refused(jobs: readonly Job[], sent: Sent, failure: EtcdFailure): Promise<void> {
    const { batch } = sent
    if (await this.#wasDone(sent, failure)) return await this.#replay(jobs, batch)
    if (failure.kind === 'full') return await this.#sendDeletes(jobs)
    const isAboutOneCommit = failure.kind === 'too_large' || failure.kind === 'lease_missing'
    if (!isAboutOneCommit) throw failure
    if (jobs.length > 1) {
      const middle = jobs.length >>> 1
      await this.#sendCurrent(jobs.slice(0, middle))
      await this.#sendCurrent(jobs.slice(middle))
      return
    }
    throw failure.kind === 'lease_missing' ? await this.#missingLease(jobs[0]) : failure
  }

  /**
   * Whether a batch that etcd rejected was executed anyway, in this attempt or an earlier attempt.
   * If it was not, this also ensures that no attempt still in flight is executed later, because the
   * rejection is final.
   */
  async #wasDone({ batch, mayBeDone }: Sent, { kind }: EtcdFailure): Promise<boolean> {
    if (!mayBeDone && kind !== 'full') return false
    const { local } = this.#options
    try {
      if (await local.hasDone(batch.id)) return true
      return mayBeDone && (await local.closeBatch(batch.id)) !== undefined
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      local.doubtLane()
      throw outcomeUnknown()
    }
  }

  /** Sends only the commits that delete, because a full etcd still accepts those. */
  async #sendDeletes(jobs: readonly Job[]): Promise<void> {
    const deletes = jobs.filter(({ commit }) => commit && !putsAnything(commit))
    for (const job of jobs) if (!deletes.includes(job)) job.reject(engineFull())
    if (deletes.length === 0) return
    const { client, local } = this.#options
    const batch = batchRequest(local, deletes, { putsLane: false })
    try {
      const response = await client.call(METHODS.txn, batch.request)
      await this.#answered(deletes, { batch, mayBeDone: false }, response)
    } catch (error) {
      const isLost = error instanceof EtcdFailure && error.kind === 'no_answer'
      for (const job of deletes) job.reject(isLost ? outcomeUnknown() : asRefusal(error))
    }
  }

  async #missingLease(job: Job | undefined): Promise<unknown> {
    const { client, local } = this.#options
    const { keyspace, generation } = local.place
    const leases = leasesOf([...(job?.commit?.then ?? []), ...(job?.commit?.otherwise ?? [])])
    for (const id of leases) {
      const key = keyspace.lease(generation.number, id)
      const { kvs } = await client.read(METHODS.range, { key })
      if (kvs.length === 0) return leaseNotFound(id)
    }
    return unavailable('A lease ended before its record was written; try again.', 'lease_ended')
  }

  #rejectQueue(error: unknown): void {
    this.#bytes = 0
    for (const job of this.#queue.splice(0)) job.reject(error)
  }
}

interface Sent {
  readonly batch: BatchRequest
  /**
   * An attempt to send the batch got no response. That attempt may have been executed, or may still
   * be in flight.
   */
  readonly mayBeDone: boolean
}

function putsAnything({ then, otherwise = [] }: Commit): boolean {
  return [...then, ...otherwise].some(({ kind }) => kind === 'put')
}

function tooBusy(): RegistryError {
  return unavailable(
    'Too many commits are waiting for etcd; send fewer, or try again later.',
    'queue_full',
  )
}
