/**
 * Reads and writes the checkpoints of one membership. Whichever node answers, a read returns the
 * last checkpoint that was accepted.
 *
 * @module
 */

import type { JoinedMember } from '@rollcall/protocol'
import { LinkedSignal, untilAborted } from '@rollcall/runtime'
import { bytesOf, type Value } from '../catalog/values.ts'
import { warnUnlessValue } from '../options/unknown-options.ts'
import { mayPass } from '../http/problems.ts'
import { retryBackoff, type WorkParts } from './retries.ts'
import type { AssignedShard } from './shard-runs.ts'

const RETRY_MAX_MS = 1_000
/**
 * Limits the retries of a save. A node with a full or broken disk rejects writes but renews leases,
 * which must not block a stop forever.
 */
const RETRY_FOR_MS = 15_000

/** The saves of a shard that is being written. */
interface Queue {
  /** Resolves when all saves have ended, with or without success. */
  ended: Promise<void>
  /** The save that waits for its turn. A later save replaces its data. */
  waiting?: { data: Uint8Array; readonly token: number; readonly stored: Promise<void> } | undefined
}

export class Checkpoints {
  readonly #parts: WorkParts
  readonly #joined: JoinedMember
  readonly #lost: AbortSignal
  readonly #queues = new Map<string, Queue>()
  #sequence = 0
  /** The revision of the last save. */
  #revision = 0

  constructor(parts: WorkParts, joined: JoinedMember, lost: AbortSignal) {
    this.#parts = parts
    this.#joined = joined
    this.#lost = lost
  }

  /**
   * Reads a shard's checkpoint at the token's revision or later. The token is the revision at which
   * the shard was granted, which comes after all saves of earlier owners.
   */
  read({ id, token }: AssignedShard, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const minRevision = Math.max(token, this.#revision)
    return this.#parts.client.groups.checkpoint(this.#joined.group, id, { minRevision, signal })
  }

  /** Resolves when this data, or the data of a later call, is stored. */
  async save({ id, token }: AssignedShard, value: Value): Promise<void> {
    warnUnlessValue(value, { call: 'shard.save()', log: this.#parts.log })
    // A copy, since the caller may use its buffer again.
    const data = Uint8Array.from(bytesOf(value))
    const queue = this.#queues.get(id) ?? { ended: Promise.resolve() }
    if (queue.waiting?.token === token) {
      queue.waiting.data = data
      return queue.waiting.stored
    }
    const stored = queue.ended.then(() => {
      if (queue.waiting === waiting) queue.waiting = undefined
      return this.#write({ id, token }, waiting.data)
    })
    const waiting: NonNullable<Queue['waiting']> = { data, token, stored }
    const forget = () => {
      if (queue.ended === ended) this.#queues.delete(id)
    }
    const ended = stored.then(forget, forget)
    this.#queues.set(id, Object.assign(queue, { ended, waiting }))
    return stored
  }

  /**
   * Resolves when all saves of a shard have finished, including those that nobody awaits, or when
   * the membership is lost.
   */
  async settled(shard: string): Promise<void> {
    const queue = this.#queues.get(shard)
    if (!queue) return
    using lost = new LinkedSignal(this.#lost)
    await Promise.race([queue.ended, untilAborted(lost.signal)])
  }

  async #write({ id: shard, token }: AssignedShard, data: Uint8Array): Promise<void> {
    const { client, clock, random } = this.#parts
    const backoff = retryBackoff(random, RETRY_MAX_MS)
    const untilMs = clock.monotonicMs() + RETRY_FOR_MS
    this.#sequence += 1
    const checkpoint = { shard, token, data, sequence: this.#sequence }
    for (;;) {
      try {
        const revision = await client.groups.saveCheckpoint(this.#joined, checkpoint)
        this.#revision = Math.max(this.#revision, revision)
        return
      } catch (error) {
        if (!mayPass(error) || clock.monotonicMs() >= untilMs) throw error
        using lost = new LinkedSignal(this.#lost)
        if (!(await clock.sleep(backoff.nextMs(), lost.signal))) throw error
      }
    }
  }
}
