/**
 * The state of this process in etcd: the active generation, and the process's lane.
 *
 * A lane is a key of which each node has one. Every batch that the node sends compares the lane and
 * then writes it. So a batch is executed at most once, however often it is sent, and requests that
 * were sent before this process took the lane fail.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol/errors'
import { invariant, Listeners, type ClockAndLog, type Surroundings } from '@rollcall/runtime'
import { unavailable } from '../../catalog/engine/refusals.ts'
import type { EtcdClient } from './client/etcd-client.ts'
import { asRefusal, EtcdFailure, outcomeUnknown } from './client/etcd-failure.ts'
import { isAbsent, isAt } from './commits/compare-request.ts'
import {
  contentGone,
  contentOlder,
  decodeGeneration,
  encodeGeneration,
  isAfter,
  type Generation,
  type ContentLocation,
} from './generation.ts'
import type { Keyspace } from './keyspace.ts'
import type { EtcdKeyValue, TxnResponse } from './client/messages.ts'
import { METHODS } from './client/methods.ts'
import type { RollbackGuard } from './rollback/rollback-guard.ts'

/** Attempts to take the lane while other nodes change the same keys. */
const TRIES = 10
/** How long a failure is returned to all callers before the next attempt. */
const FAILED_FOR_MS = 1_000

export interface LocalStateOptions extends ClockAndLog {
  readonly client: EtcdClient
  readonly keyspace: Keyspace
  readonly node: string
  /** Unique for each start of the process. */
  readonly incarnation: string
  /** The offset that is added to etcd revisions in a new catalog. */
  readonly startRevision: number
  /** Set for an external etcd. */
  readonly rollbacks?: RollbackGuard | undefined
}

/** The dependencies that most parts of the engine receive. */
export interface EtcdParts extends Surroundings {
  readonly client: EtcdClient
  readonly local: LocalState
}

export class LocalState {
  readonly keyspace: Keyspace
  readonly laneKey: Buffer
  readonly rollbacks: RollbackGuard | undefined
  /** Rejects when another process takes the lane. */
  readonly taken: Promise<never>
  readonly #options: LocalStateOptions
  readonly #listeners = new Listeners()
  #generation: Generation | undefined
  /** The etcd revision that last wrote the lane. Undefined if that revision is uncertain. */
  #laneRevision: number | undefined
  #hadLane = false
  #isLaneOld = false
  #isInUse = false
  #isToBeRefreshed = false
  #count = 0
  #opening: Promise<void> | undefined
  #failed: { readonly error: unknown; readonly atMs: number } | undefined
  #rejectTaken: (error: Error) => void = () => {}

  constructor(options: LocalStateOptions) {
    this.#options = options
    this.keyspace = options.keyspace
    this.laneKey = options.keyspace.lane(options.node)
    this.rollbacks = options.rollbacks
    this.taken = new Promise((_, reject) => {
      this.#rejectTaken = reject
    })
    this.taken.catch(() => {})
  }

  /** Throws `unavailable` before the first `ensure`. */
  get place(): ContentLocation {
    if (!this.#generation)
      throw unavailable('etcd has not been reached yet; try again later.', 'starting')
    return { keyspace: this.keyspace, generation: this.#generation }
  }

  get generation(): Generation {
    return this.place.generation
  }

  /** Whether etcd has ever answered. */
  get isOpen(): boolean {
    return this.#generation !== undefined
  }

  /** Valid only after `ensure`. */
  get laneRevision(): number {
    invariant(
      this.#laneRevision !== undefined,
      'the revision of the lane is known before a batch is sent',
    )
    return this.#laneRevision
  }

  /**
   * Whether a full etcd has rejected the write to the lane after an unknown outcome. Earlier
   * requests may then still be executed, so the engine sends only deletes.
   */
  get isLaneOld(): boolean {
    return this.#isLaneOld
  }

  /**
   * Calls `listener` whenever another generation becomes active. Returns a function that
   * unsubscribes.
   */
  onGeneration(listener: () => void): () => void {
    return this.#listeners.add(listener)
  }

  /** The value that the next batch puts into the lane. */
  nextBatchId(): string {
    this.#count += 1
    return `${this.#options.incarnation}:${this.#count}`
  }

  laneIsAt(revision: number): void {
    this.#laneRevision = revision
    this.rollbacks?.seen?.noteLane(revision)
  }

  /**
   * Marks the lane's revision as unknown, for example because the outcome of the last batch is
   * unknown.
   */
  doubtLane(): void {
    this.#laneRevision = undefined
  }

  /**
   * Whether the batch with this id was the last to write the lane. Rejects with a `RegistryError`.
   */
  async hasDone(id: string): Promise<boolean> {
    const { kvs } = await this.#options.client.read(METHODS.range, { key: this.laneKey })
    const [lane] = kvs
    if (lane?.value.toString() !== id) return false
    this.laneIsAt(Number(lane.mod_revision))
    return true
  }

  /**
   * Writes the lane, so that no attempt to send the batch that is still in flight can be executed
   * later. Returns the etcd revision at which the batch was executed, or undefined if it was not
   * executed and never will be. Rejects with a `RegistryError` if that cannot be determined.
   */
  async closeBatch(id: string): Promise<number | undefined> {
    const key = this.laneKey
    const closing = this.nextBatchId()
    const response = await this.#options.client.read(METHODS.txn, {
      compare: [isAt(key, this.laneRevision)],
      success: [{ request_put: { key, value: Buffer.from(closing) } }],
      failure: this.stateReads(),
    })
    if (response.succeeded) {
      this.laneIsAt(Number(response.header?.revision))
      return undefined
    }
    const { generation, lane } = decodeState(response)
    const last = lane?.value.toString()
    // An earlier attempt to close the batch may have succeeded although its response was lost.
    if (!lane || (last !== id && last !== closing)) {
      throw this.isTaken({ generation, lane }) ? this.laneIsTaken() : outcomeUnknown()
    }
    this.laneIsAt(Number(lane.mod_revision))
    return last === id ? this.laneRevision : undefined
  }

  /** Puts the lane again before the next batch, but never while a batch is in flight. */
  refreshLane(): void {
    if (this.#isInUse) this.#isToBeRefreshed = true
    else this.doubtLane()
  }

  /**
   * Runs `send`, which sends a batch. Nothing else writes the lane meanwhile, because the lane
   * shows the batch's outcome.
   */
  async useLane(send: () => Promise<void>): Promise<void> {
    this.#isInUse = true
    try {
      await send()
    } finally {
      this.#isInUse = false
      if (this.#isToBeRefreshed) this.doubtLane()
      this.#isToBeRefreshed = false
    }
  }

  /** Records a generation as active, unless a newer generation is already known. */
  adopt(generation: Generation): void {
    const known = this.#generation
    if (known && !isAfter(generation, known)) return
    this.#generation = generation
    this.rollbacks?.begin(generation)
    if (!known) return
    // A restore raises the number. Otherwise etcd has lost writes, which may include the lane.
    if (this.rollbacks && generation.number <= known.number) this.refreshLane()
    this.#options.log.info({ generation: generation.number }, 'the content of etcd was replaced')
    this.#listeners.notify()
  }

  /**
   * Adopts the generation that a linearizable read has found. `known` was active before that read.
   * Throws `unavailable` if etcd has lost the generation, or has gone back to an earlier one.
   */
  found(stored: EtcdKeyValue | undefined, known: Generation): void {
    if (!stored) throw contentGone()
    const generation = decodeGeneration(stored)
    if (isAfter(known, generation)) throw contentOlder()
    this.adopt(generation)
  }

  /**
   * Reports that another process uses this lane, which means that two nodes have the same id.
   * Rejects `taken` and returns the error.
   */
  laneIsTaken(): RegistryError {
    const { node } = this.#options
    const message = `Another process writes to etcd as node "${node}"; give each node its own id.`
    const error = unavailable(message, 'lane_taken')
    this.doubtLane()
    this.#rejectTaken(error)
    return error
  }

  /** Resolves when the generation and the lane are known. Rejects with a `RegistryError`. */
  async ensure(): Promise<void> {
    if (this.rollbacks?.seen?.isLost === true) await this.rollbacks.verify()
    const isKnown = this.#generation && this.#laneRevision !== undefined
    if (isKnown && (this.#isInUse || !this.#isLaneOld)) return
    const { clock } = this.#options
    if (this.#failed && clock.monotonicMs() - this.#failed.atMs < FAILED_FOR_MS) {
      throw this.#failed.error
    }
    this.#opening ??= this.#open().finally(() => {
      this.#opening = undefined
    })
    await this.#opening
  }

  /**
   * Rejects like `ensure`, but changes nothing. This works because etcd checks permissions for both
   * branches of a transaction, including the branch that does not run.
   */
  async checkAccess(): Promise<void> {
    const put = { request_put: { key: this.laneKey, value: Buffer.from('') } }
    await this.#options.client.read(METHODS.txn, { compare: [], success: [], failure: [put] })
  }

  async #open(): Promise<void> {
    try {
      for (let tries = 0; tries < TRIES; tries += 1) {
        if (await this.#tryToOpen()) {
          this.#failed = undefined
          return
        }
      }
      throw unavailable(
        'Other nodes keep changing the state of the catalog in etcd; try again.',
        'contended',
      )
    } catch (error) {
      const refusal = asRefusal(error)
      this.#failed = { error: refusal, atMs: this.#options.clock.monotonicMs() }
      throw refusal
    }
  }

  async #tryToOpen(): Promise<boolean> {
    const reads = { compare: [], success: this.stateReads() }
    const { generation, lane } = decodeState(await this.#options.client.read(METHODS.txn, reads))
    if (!generation) {
      if (this.#generation) throw contentGone()
      return await this.#begin()
    }
    // A put of the lane would hide that etcd has lost the previous one.
    const known = this.#generation
    await this.rollbacks?.verify()
    if (this.#generation !== known) return false
    if (this.#hadLane && this.isTaken({ generation, lane })) throw this.laneIsTaken()
    const before = Number(lane?.mod_revision ?? 0)
    const put = await this.#putLane(before)
    if (put === 'overtaken') return false
    this.#isLaneOld = put === 'full'
    if (this.#isLaneOld) this.#laneRevision = before
    this.#hadLane ||= !this.#isLaneOld
    this.adopt(decodeGeneration(generation))
    this.rollbacks?.seen?.noteLane(this.#laneRevision ?? 0)
    return true
  }

  async #putLane(before: number): Promise<'put' | 'full' | 'overtaken'> {
    const id = this.nextBatchId()
    const key = this.laneKey
    try {
      const { header, succeeded } = await this.#options.client.call(METHODS.txn, {
        compare: [isAt(key, before)],
        success: [{ request_put: { key, value: Buffer.from(id) } }],
      })
      if (succeeded) this.laneIsAt(Number(header?.revision))
      return succeeded ? 'put' : 'overtaken'
    } catch (error) {
      if (!(error instanceof EtcdFailure) || error.kind !== 'full') throw error
      return (await this.hasDone(id)) ? 'put' : 'full'
    }
  }

  /** The operations whose response `decodeState` decodes. */
  stateReads() {
    return [
      { request_range: { key: this.keyspace.generation } },
      { request_range: { key: this.laneKey } },
    ]
  }

  /**
   * Creates the catalog. Another node may do so at the same time, so the caller must read it again.
   */
  async #begin(): Promise<false> {
    const key = this.keyspace.generation
    const first = { number: 1, base: this.#options.startRevision }
    try {
      await this.#options.client.call(METHODS.txn, {
        compare: [isAbsent(key)],
        success: [{ request_put: { key, value: encodeGeneration(first) } }],
      })
    } catch (error) {
      if (!(error instanceof EtcdFailure) || error.kind !== 'no_answer') throw error
    }
    return false
  }

  /** Whether this process put the lane. */
  isOurs(lane: EtcdKeyValue | undefined): boolean {
    return lane?.value.toString().startsWith(`${this.#options.incarnation}:`) === true
  }

  /**
   * Whether another process has taken the lane. A lane that was written before the active
   * generation, or before the last put of this process, proves nothing, because a recovery or a
   * rollback may have lost this process's writes.
   */
  isTaken({ generation, lane }: State): boolean {
    const lastPut = this.rollbacks?.seen?.point.laneRevision ?? 0
    const isOld =
      Number(lane?.mod_revision ?? 0) < Math.max(Number(generation?.mod_revision ?? 0), lastPut)
    return !isOld && !this.isOurs(lane)
  }
}

/** The keys of the active generation and of the lane; undefined if missing. */
export interface State {
  readonly generation: EtcdKeyValue | undefined
  readonly lane: EtcdKeyValue | undefined
}

/** Decodes the response to `stateReads`. */
export function decodeState({ responses }: TxnResponse): State {
  const [generation, lane] = responses.map(({ response_range: range }) => range?.kvs[0])
  return { generation, lane }
}
