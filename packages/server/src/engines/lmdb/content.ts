/**
 * The committed content of one generation in the file.
 *
 * @module
 */

import type { KeyHead } from '../../catalog/engine/decide.ts'
import type { KeyValue, Lease, RangeQuery } from '../../catalog/engine.ts'
import {
  after,
  decodeEntry,
  decodeHead,
  keyAfterPrefix,
  entryKey,
  idOfLease,
  keyOfEntry,
  keyOfLeased,
  leaseKey,
  readNumber,
} from './records.ts'
import type { ReadTransaction, Store } from './store.ts'

export interface Generation {
  readonly generation: number
  /** The revision at which it became active. */
  readonly base: number
}

export class StoredContent {
  readonly generation: number
  readonly #store: Store
  readonly #base: number
  /** The number of keys on each lease that was counted. */
  readonly #leaseKeys = new Map<number, number>()

  constructor(store: Store, { generation, base }: Generation) {
    this.#store = store
    this.generation = generation
    this.#base = base
  }

  get(key: string): KeyValue | undefined {
    const bytes = this.#store.kv.getBinary(entryKey(this.generation, key))
    return bytes && decodeEntry(key, bytes, this.#base)
  }

  /** Does not copy the value, so large values cost no more than small ones. */
  head(key: string): KeyHead | undefined {
    const bytes = this.#store.kv.getBinaryFast(entryKey(this.generation, key))
    return bytes && decodeHead(key, bytes, this.#base)
  }

  *below(prefix: string, afterKey?: string): Iterable<KeyHead> {
    const first = entryKey(this.generation, prefix)
    const start = afterKey === undefined ? first : after(entryKey(this.generation, afterKey))
    for (const bytes of this.#store.kv.getKeys({ start, end: keyAfterPrefix(first) })) {
      const head = this.head(keyOfEntry(bytes))
      if (head) yield head
    }
  }

  *range({ prefix, after: afterKey }: Omit<RangeQuery, 'limit'>): Iterable<KeyValue> {
    yield* this.#entries(prefix, afterKey)
  }

  /** All entries of a read transaction after a key, at most `limit`. */
  page(transaction: ReadTransaction, afterKey: string | undefined, limit: number) {
    return this.#entries('', afterKey, { transaction, limit })
  }

  *leases(): Iterable<Lease> {
    const start = entryKey(this.generation, '')
    const range = this.#store.leases.getRange({ start, end: keyAfterPrefix(start) })
    for (const { key, value } of range) {
      yield { id: idOfLease(key), ttlMs: readNumber(value, 0) }
    }
  }

  *keysOf(lease: number): Iterable<KeyHead> {
    const start = leaseKey(this.generation, lease)
    for (const bytes of this.#store.leased.getKeys({ start, end: keyAfterPrefix(start) })) {
      const head = this.head(keyOfLeased(bytes))
      if (head) yield head
    }
  }

  leaseKeys(lease: number): number {
    const known = this.#leaseKeys.get(lease)
    if (known !== undefined) return known
    const start = leaseKey(this.generation, lease)
    const keys = this.#store.leased.getKeysCount({ start, end: keyAfterPrefix(start) })
    this.#leaseKeys.set(lease, keys)
    return keys
  }

  /** Updates the number of keys on a lease after a commit. */
  addLeaseKeys(lease: number, by: number): void {
    const known = this.#leaseKeys.get(lease)
    if (known !== undefined) this.#leaseKeys.set(lease, known + by)
  }

  forgetLease(lease: number): void {
    this.#leaseKeys.delete(lease)
  }

  *#entries(
    prefix: string,
    afterKey: string | undefined,
    options: { readonly transaction?: ReadTransaction; readonly limit?: number } = {},
  ): Iterable<KeyValue> {
    const first = entryKey(this.generation, prefix)
    const next = afterKey === undefined ? first : after(entryKey(this.generation, afterKey))
    const start = Buffer.compare(first, next) < 0 ? next : first
    const table = options.transaction ? this.#store.pooledKv : this.#store.kv
    const range = table.getRange({ start, end: keyAfterPrefix(first), ...options })
    for (const { key, value } of range) yield decodeEntry(keyOfEntry(key), value, this.#base)
  }
}
