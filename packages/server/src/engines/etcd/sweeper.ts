/**
 * Removes inactive generations: the content before a restore, and the remains of failed restores.
 * It deletes a thousand keys at a time, because one large delete blocks etcd.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import { restoring } from '../../catalog/engine/refusals.ts'
import { etcdLease, type Keyspace } from './keyspace.ts'
import type { KeySpan } from './client/messages.ts'
import { METHODS } from './client/methods.ts'
import type { EtcdParts } from './local-state.ts'
import { endLease } from './leases/lease-calls.ts'
import { RestoreLock, type RestoreLockOptions } from './restore-lock.ts'

const SLICE = 1_000
/**
 * The timeout for listing a slice. etcd counts all keys of the span, and reads the values of the
 * slice, which can be a gigabyte.
 */
const LIST_MS = 30_000

export interface SweeperOptions extends EtcdParts {
  readonly lock: RestoreLockOptions
}

export class Sweeper {
  readonly #options: SweeperOptions
  #isPending = false

  constructor(options: SweeperOptions) {
    this.#options = options
  }

  /** Whether there is inactive content that is not removed yet. */
  get isPending(): boolean {
    return this.#isPending
  }

  /** Removes inactive content, unless another node does so. */
  async sweep(signal: AbortSignal): Promise<void> {
    this.#isPending = (await this.#others()).length > 0
    if (!this.#isPending) return
    try {
      // With the lock, no delayed request of an earlier restore can succeed, not even its last
      // step.
      await using lock = await RestoreLock.take(this.#options.lock, 'sweep')
      await this.#clear(lock, signal)
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
    }
  }

  /**
   * Returns a generation number above the active generation and all generations with keys in etcd.
   */
  async nextNumber(): Promise<number> {
    const { local } = this.#options
    const others = await this.#others()
    return 1 + Math.max(local.generation.number, ...others)
  }

  /** Rejects with a `RegistryError` if etcd fails. */
  async #clear(lock: RestoreLock, signal: AbortSignal): Promise<void> {
    const { local, log } = this.#options
    const others = await this.#others()
    this.#isPending = others.length > 0
    for (const number of others) {
      if (signal.aborted) return
      await this.#revokeLeases(local.keyspace, number)
      await this.#deleteContent(lock, local.keyspace.below(number, ''))
      log.info({ generation: number }, 'removed inactive content')
    }
    this.#isPending = false
  }

  async #revokeLeases(keyspace: Keyspace, number: number): Promise<void> {
    const { client } = this.#options
    for (;;) {
      const records = { ...keyspace.leases(number), limit: SLICE, keys_only: true }
      const { kvs, more } = await client.read(METHODS.range, records)
      for (const { key } of kvs) {
        await endLease(client, etcdLease(number, keyspace.leaseOf(number, key)))
      }
      if (!more) return
    }
  }

  async #deleteContent(lock: RestoreLock, span: KeySpan): Promise<void> {
    const { client } = this.#options
    for (;;) {
      const some = { ...span, limit: SLICE, keys_only: true }
      const { kvs, more } = await client.read(METHODS.range, some, LIST_MS)
      const first = kvs[0]
      const last = kvs.at(-1)
      if (!first || !last) return
      const upTo = Buffer.concat([last.key, Buffer.from([0])])
      const { succeeded } = await client.read(METHODS.txn, {
        compare: [lock.isMine],
        success: [{ request_delete_range: { key: first.key, range_end: upTo } }],
      })
      if (!succeeded) throw restoring()
      if (!more) return
    }
  }

  /** Finds the inactive generations that have keys, with one read for each generation. */
  async #others(): Promise<readonly number[]> {
    const { local } = this.#options
    await this.#learn()
    const { keyspace, generation } = local.place
    const numbers = new Set<number>()
    for (const kind of ['content', 'leases'] as const) {
      let span = keyspace.everyGeneration(kind)
      for (;;) {
        const first = { ...span, limit: 1, keys_only: true }
        const { kvs } = await this.#options.client.read(METHODS.range, first, LIST_MS)
        const [found] = kvs
        if (!found) break
        const number = keyspace.generationOf(kind, found.key)
        numbers.add(number)
        const { range_end: end } =
          kind === 'content' ? keyspace.below(number, '') : keyspace.leases(number)
        if (!end) break
        span = { ...span, key: end }
      }
    }
    numbers.delete(generation.number)
    return [...numbers]
  }

  /**
   * Reads the active generation, which another node may have changed. Rejects if etcd has gone back
   * to an earlier generation, whose content would count as inactive.
   */
  async #learn(): Promise<void> {
    const { client, local } = this.#options
    const { keyspace, generation } = local.place
    const { kvs } = await client.read(METHODS.range, { key: keyspace.generation })
    local.found(kvs[0], generation)
  }
}
