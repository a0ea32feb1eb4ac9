/**
 * The state of this process in etcd: the active generation, and its lane.
 *
 * A lane is one key for each node. Every batch of the node compares it and puts it. So a batch is
 * executed at most once, however often it is sent, and requests from before the lane was taken
 * fail.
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
  decodeGeneration,
  encodeGeneration,
  isAfter,
  type Generation,
  type ContentLocation,
} from './generation.ts'
import type { Keyspace } from './keyspace.ts'
import type { EtcdKeyValue, TxnResponse } from './client/messages.ts'
import { METHODS } from './client/methods.ts'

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
  /** Added to the revisions of etcd in a new catalog. */
  readonly startRevision: number
}

/** What most parts of the engine get. */
export interface EtcdParts extends Surroundings {
  readonly client: EtcdClient
  readonly local: LocalState
}

export class LocalState {
  readonly keyspace: Keyspace
  readonly laneKey: Buffer
  /** Rejects when another process takes the lane. */
  readonly taken: Promise<never>
  readonly #options: LocalStateOptions
  readonly #listeners = new Listeners()
  #generation: Generation | undefined
  /** The revision of etcd that last put the lane. Undefined if it is not certain. */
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
   * Whether a full etcd has rejected the put of the lane after an unknown outcome. Earlier requests
   * may then still be executed, so the engine sends only deletes.
   */
  get isLaneOld(): boolean {
    return this.#isLaneOld
  }

  /** Calls the listener whenever another generation becomes active. Returns how to unsubscribe. */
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
  }

  /** The outcome of the last batch is unknown. */
  doubtLane(): void {
    this.#laneRevision = undefined
  }

  /** Whether a batch was the last write of the lane. Rejects with a `RegistryError`. */
  async hasDone(id: string): Promise<boolean> {
    const { kvs } = await this.#options.client.read(METHODS.range, { key: this.laneKey })
    const [lane] = kvs
    if (lane?.value.toString() !== id) return false
    this.laneIsAt(Number(lane.mod_revision))
    return true
  }

  /**
   * Puts the lane, so that no copy of a batch in flight can be executed later. Returns the revision
   * of etcd at which the batch was executed, or undefined if it was not and never will be. Rejects
   * with a `RegistryError` if that cannot be determined.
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
    // An earlier attempt to close it may have succeeded without an answer.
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
   * Sends a batch. Nothing else puts the lane meanwhile, because it shows the result of the batch.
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

  /** Stores a generation, unless a newer one is known. */
  adopt(generation: Generation): void {
    const known = this.#generation
    if (known && !isAfter(generation, known)) return
    this.#generation = generation
    if (!known) return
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

  /** Another process uses this lane: two nodes have the same id. */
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

  /** Rejects as `ensure`, but changes nothing: etcd checks the permissions for both branches. */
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
        'Other nodes change the state of the catalog in etcd all the time; try again.',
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
    if (this.#hadLane && this.isTaken({ generation, lane })) throw this.laneIsTaken()
    const before = Number(lane?.mod_revision ?? 0)
    const put = await this.#putLane(before)
    if (put === 'overtaken') return false
    this.#isLaneOld = put === 'full'
    if (this.#isLaneOld) this.#laneRevision = before
    this.#hadLane ||= !this.#isLaneOld
    this.adopt(decodeGeneration(generation))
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
   * Whether another process has taken the lane. A lane from before the active generation does not
   * show that: a recovery may have lost the writes of this process.
   */
  isTaken({ generation, lane }: State): boolean {
    const isOld = Number(lane?.mod_revision ?? 0) < Number(generation?.mod_revision ?? 0)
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

function contentOlder(): RegistryError {
  const message =
    'etcd has older content than this node has read before; if that content is the right one, restart the node.'
  return unavailable(message, 'content_older')
}

export function contentGone(): RegistryError {
  const message =
    'The keys of the catalog are missing in etcd; restore them, then restart the server.'
  return unavailable(message, 'content_gone')
}
