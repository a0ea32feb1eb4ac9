/**
 * Limits the number of keys on a lease. etcd has no such limit, and counting the keys requires
 * listing them all. So a lease's keys are counted once, and counted again only after enough puts to
 * use up the room that was left.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import { getOrAdd } from '@rollcall/runtime'
import { LEASE_KEYS_LIMIT } from '../../../catalog/engine/limits.ts'
import type { Commit } from '../../../catalog/engine.ts'
import type { EtcdClient } from '../client/etcd-client.ts'
import type { ContentLocation } from '../generation.ts'
import { etcdLease } from '../keyspace.ts'
import { METHODS } from '../client/methods.ts'

/** How many leases have their remaining room cached. The keys of other leases are counted again. */
const REMEMBERED = 100_000

export class LeaseKeyLimit {
  readonly #client: EtcdClient
  /** A lower bound on how many more keys each lease can take, by etcd lease id. */
  readonly #free = new Map<string, number>()

  constructor(client: EtcdClient) {
    this.#client = client
  }

  /** A new lease has no keys. */
  granted(lease: string): void {
    this.#remember(lease, LEASE_KEYS_LIMIT)
  }

  forget(lease: string): void {
    this.#free.delete(lease)
  }

  /** Whether the commit uses no leases, so `take` is not needed. */
  isFree({ then, otherwise = [] }: Commit): boolean {
    return ![...then, ...otherwise].some(
      (operation) => operation.kind === 'put' && operation.lease !== undefined,
    )
  }

  /** Rejects with `limit_exceeded` if the commit would attach too many keys to a lease. */
  async take(place: ContentLocation, { then, otherwise = [] }: Commit): Promise<void> {
    const keysOf = new Map<number, Set<string>>()
    for (const operation of [...then, ...otherwise]) {
      if (operation.kind !== 'put' || operation.lease === undefined) continue
      getOrAdd(keysOf, operation.lease, () => new Set()).add(operation.key)
    }
    for (const [id, keys] of keysOf) await this.#takeOf(place, id, keys)
  }

  async #takeOf(place: ContentLocation, id: number, keys: ReadonlySet<string>): Promise<void> {
    const { keyspace, generation } = place
    const lease = etcdLease(generation.number, id)
    const free = this.#free.get(lease)
    if (free !== undefined && free >= keys.size) {
      this.#remember(lease, free - keys.size)
      return
    }
    const state = await this.#client.read(METHODS.timeToLive, { ID: lease, keys: true })
    // A missing lease is reported by etcd later.
    if (Number(state.TTL) < 0) return
    // Excludes the record of the lease, which is attached to it, too.
    const held = new Set(state.keys.flatMap((key) => keyspace.keyOf(generation.number, key) ?? []))
    const added = [...keys].filter((key) => !held.has(key)).length
    if (added > 0) checkLimit('keys on one lease', LEASE_KEYS_LIMIT, held.size + added)
    this.#remember(lease, LEASE_KEYS_LIMIT - held.size - added)
  }

  #remember(lease: string, free: number): void {
    this.#free.delete(lease)
    this.#free.set(lease, free)
    if (this.#free.size <= REMEMBERED) return
    const [oldest] = this.#free.keys()
    if (oldest !== undefined) this.#free.delete(oldest)
  }
}
