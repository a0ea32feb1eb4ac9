/**
 * The committed content of one generation in the file.
 *
 * @module
 */

import { pause, type Clock } from '@rollcall/runtime'
import type { KeyHead } from '../../catalog/engine/decide.ts'
import type { KeyValue, Lease } from '../../catalog/engine.ts'
import { COMMIT_LIMITS } from '../../catalog/engine/limits.ts'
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
import type { StoredState } from './state.ts'
import type { ReadTransaction, Store } from './store.ts'

/** Keys that are read ahead in one turn. */
const PAGE = 1_000

export class StoredContent {
  readonly generation: number
  readonly #store: Store
  readonly #base: number
  /** The number of keys on each lease that was counted. */
  readonly #leaseKeys = new Map<number, number>()

  constructor(store: Store, { generation, base }: Pick<StoredState, 'generation' | 'base'>) {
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

  /**
   * Yields the entries below a prefix. With a transaction, reads them as they were when the
   * transaction started.
   */
  *range(
    { prefix, after: afterKey }: { readonly prefix: string; readonly after?: string | undefined },
    options: { readonly transaction?: ReadTransaction; readonly limit?: number } = {},
  ): Iterable<KeyValue> {
    const first = entryKey(this.generation, prefix)
    const next = afterKey === undefined ? first : after(entryKey(this.generation, afterKey))
    const start = Buffer.compare(first, next) < 0 ? next : first
    const table = options.transaction ? this.#store.pooledKv : this.#store.kv
    const range = table.getRange({ start, end: keyAfterPrefix(first), ...options })
    for (const { key, value } of range) yield decodeEntry(keyOfEntry(key), value, this.#base)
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
}

/**
 * Reads the keys below a prefix before a group is evaluated. Reading ten thousand keys takes too
 * long for one turn of the event loop, but the evaluation must happen in a single turn. Nothing is
 * written in between, so the result stays valid.
 *
 * Returns all keys, or undefined if there are more than a commit may use. Such a commit is rejected
 * later.
 */
export async function readAhead(
  content: StoredContent,
  prefix: string,
  io: Pick<Clock, 'after'>,
): Promise<readonly KeyHead[] | undefined> {
  const heads: KeyHead[] = []
  for (;;) {
    const before = heads.length
    // Each page seeks to its start again, so that no cursor stays open between event-loop turns.
    for (const head of content.below(prefix, heads.at(-1)?.key)) {
      heads.push(head)
      if (heads.length - before === PAGE) break
    }
    if (heads.length - before < PAGE) return heads
    if (heads.length > COMMIT_LIMITS.prefixKeys) return undefined
    await pause(io, 0)
  }
}
