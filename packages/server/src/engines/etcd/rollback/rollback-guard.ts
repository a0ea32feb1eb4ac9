/**
 * Notices that an external etcd has gone back to an older copy of its data, and then continues as
 * after a restore. `../DESIGN.md` has the rules.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import { invariant, type ClockAndLog } from '@rollcall/runtime'
import { SharedQuestion } from '../../../catalog/engine/shared-question.ts'
import { outcomeUnknown } from '../client/etcd-failure.ts'
import type { RangeResponse, TxnRequest, TxnResponse } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import {
  contentGone,
  contentOlder,
  decodeGeneration,
  isAfter,
  toLogical,
  type Generation,
} from '../generation.ts'
import { reactivate, type ReactivateOptions } from './reactivate.ts'
import { hasHappened, isBehind, SeenHistory, type HistoryPoint } from './seen-history.ts'

export interface RollbackGuardOptions extends ReactivateOptions, ClockAndLog {
  readonly node: string
  /** Makes a later generation the active one, which leads to a call of `begin`. */
  readonly adopt: (generation: Generation) => void
}

export class RollbackGuard {
  readonly #options: RollbackGuardOptions
  readonly #verification: SharedQuestion<void>
  /** The bases of all generations that this process has used. */
  readonly #bases = new Set<number>()
  #seen: SeenHistory | undefined

  constructor(options: RollbackGuardOptions) {
    this.#options = options
    this.#verification = new SharedQuestion(() => this.#verify(), options.clock)
  }

  /** The history of the active generation. Undefined before etcd has answered. */
  get seen(): SeenHistory | undefined {
    return this.#seen
  }

  begin(generation: Generation): void {
    this.#bases.add(generation.base)
    this.#seen = new SeenHistory(generation)
  }

  /**
   * Resolves when etcd has all that this node has seen, or when a new generation is active. Rejects
   * with a `RegistryError`.
   */
  async verify(): Promise<void> {
    if (this.#seen) await this.#verification.ask()
  }

  /** Calls `verify` if a cheaper read raises a suspicion. May also reject with an `EtcdFailure`. */
  async check(timeoutMs: number): Promise<void> {
    const seen = this.#seen
    if (!seen) return
    const { point } = seen
    const response = await this.#options.client.call(METHODS.txn, this.#pointRequest(), timeoutMs)
    if (seen.isLost || isBehind(pointOf(response), point)) await this.verify()
  }

  /** Runs a linearizable read. Returns undefined if it must be repeated in a new generation. */
  async read<Response extends RangeResponse | TxnResponse>(
    send: () => Promise<Response>,
  ): Promise<Response | undefined> {
    const seen = this.#history
    const { point } = seen
    const response = await send()
    const revision = Number(response.header?.revision)
    seen.noteRevision(revision)
    if (seen.isLost || revision < point.revision) await this.verify()
    return this.#seen === seen ? response : undefined
  }

  /** Runs a transaction that puts the lane. Rejects if it gets a revision that was used before. */
  async write(send: () => Promise<TxnResponse>): Promise<TxnResponse> {
    const seen = this.#history
    const { point } = seen
    const response = await send()
    const isReused = response.succeeded && Number(response.header?.revision) <= point.revision
    if (!isReused) return response
    seen.isLost = true
    throw outcomeUnknown(
      'etcd has gone back to an older copy of its data; read the current state before you try again.',
    )
  }

  get #history(): SeenHistory {
    invariant(this.#seen !== undefined, 'a generation is known before its content is used')
    return this.#seen
  }

  async #verify(): Promise<void> {
    const { adopt, log } = this.#options
    const seen = this.#history
    const { point, witnesses } = seen
    const found = await this.#readThroughLog()
    if (isAfter(found.generation, seen.generation)) return adopt(found.generation)
    // The content may belong to another cluster, whose nodes must not be disturbed.
    if (!this.#bases.has(found.generation.base)) throw contentOlder()
    if (isBehind(found, point) || (await this.#lacksAny(witnesses))) seen.isLost = true
    if (!seen.isLost) return

    const seenRevision = toLogical(seen.generation, seen.point.revision)
    await reactivate(this.#options, found.generation, seenRevision)
    log.error(
      { seenRevision, foundRevision: toLogical(found.generation, found.revision) },
      'etcd has gone back to an older copy of its data, and has lost the later writes',
    )
    const { generation } = await this.#readThroughLog()
    if (!isAfter(generation, seen.generation)) throw contentOlder()
    adopt(generation)
  }

  /**
   * The delete never runs, but it makes etcd order the transaction in its log like a write. So even a
   * member that lags, or that wrongly believes that it leads, cannot answer with an old state.
   */
  async #readThroughLog(): Promise<HistoryPoint> {
    const { client, keyspace, node } = this.#options
    const failure = [{ request_delete_range: { key: keyspace.lane(node) } }]
    return pointOf(await client.read(METHODS.txn, { ...this.#pointRequest(), failure }))
  }

  async #lacksAny(witnesses: SeenHistory['witnesses']): Promise<boolean> {
    const { client } = this.#options
    for (const event of witnesses) {
      const request = { key: event.kv.key, revision: Number(event.kv.mod_revision) }
      const response = await unlessCode('compacted', () => client.read(METHODS.range, request))
      if (response && !hasHappened(event, response.kvs[0])) return true
    }
    return false
  }

  #pointRequest(): TxnRequest {
    const { keyspace, node } = this.#options
    const keys = [keyspace.generation, keyspace.lane(node)]
    return { compare: [], success: keys.map((key) => ({ request_range: { key } })) }
  }
}

function pointOf({ header, responses }: TxnResponse): HistoryPoint {
  const [generation, lane] = responses.map(({ response_range: range }) => range?.kvs[0])
  if (!generation) throw contentGone()
  return {
    generation: decodeGeneration(generation),
    revision: Number(header?.revision),
    laneRevision: Number(lane?.mod_revision ?? 0),
  }
}
