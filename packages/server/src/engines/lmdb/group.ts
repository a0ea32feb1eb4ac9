/**
 * A group of commits that share one write to disk. The commits are evaluated one after another.
 * Each sees the changes of the earlier commits, and has its own revision. Nothing is written until
 * all have been evaluated.
 *
 * @module
 */

import type { Content, KeyHead, Write } from '../../catalog/engine/decide.ts'
import type { LeaseBook } from '../../catalog/engine/lease-book.ts'
import type { Batch, Change, KeyValue, Lease } from '../../catalog/engine.ts'
import type { StoredContent } from './content.ts'
import {
  encodeBatch,
  encodeEntry,
  entryKey,
  leasedKey,
  leaseKey,
  NOTHING,
  numberKey,
} from './records.ts'
import type { StoredState } from './state.ts'
import type { Store, StoreWrite } from './store.ts'

export interface GroupContext {
  readonly store: Store
  readonly content: StoredContent
  readonly book: LeaseBook
}

/** A key that is attached to a lease, or detached from it. */
interface Attached {
  readonly lease: number
  readonly key: string
  readonly isOn: boolean
}

export class WriteGroup implements Content {
  revision: number
  /** Set if a job failed after it had changed the group, which is a bug. */
  failure: { readonly error: unknown } | undefined
  readonly batches: Batch[] = []
  readonly granted = new Map<number, Lease>()
  readonly ended = new Set<number>()
  /** By how much the number of keys on each lease changes. */
  readonly leaseKeyChanges = new Map<number, number>()
  readonly #context: GroupContext
  readonly #from: StoredState
  /** The keys in the file below some prefixes. */
  readonly #known = new Map<string, readonly KeyHead[]>()
  /** Entries that differ from the file. Undefined if deleted. */
  readonly #changed = new Map<string, KeyValue | undefined>()
  /** Keys that are attached to leases or detached, in order. */
  readonly #attached: Attached[] = []
  /** The leases that this group grants (with their ttl) or revokes (undefined). */
  readonly #leases = new Map<number, number | undefined>()
  #writes = 0
  #logged: number

  constructor(context: GroupContext, from: StoredState) {
    this.#context = context
    this.#from = from
    this.revision = from.revision
    this.#logged = from.logged
  }

  /** Whether the group writes nothing. */
  get isEmpty(): boolean {
    return this.#writes === 0
  }

  /** The number of writes, without those for the log and the state. */
  get writes(): number {
    return this.#writes
  }

  get(key: string): KeyValue | undefined {
    return this.#changed.has(key) ? this.#changed.get(key) : this.#context.content.get(key)
  }

  head(key: string): KeyHead | undefined {
    return this.#changed.has(key) ? this.#changed.get(key) : this.#context.content.head(key)
  }

  /** Stores the keys that the file contains below a prefix. */
  knows(prefix: string, heads: readonly KeyHead[]): void {
    this.#known.set(prefix, heads)
  }

  *below(prefix: string): Iterable<KeyHead> {
    for (const head of this.#known.get(prefix) ?? this.#context.content.below(prefix)) {
      if (!this.#changed.has(head.key)) yield head
    }
    for (const [key, entry] of this.#changed) if (entry && key.startsWith(prefix)) yield entry
  }

  hasLease(id: number): boolean {
    return this.granted.has(id) || (this.#context.book.has(id) && !this.ended.has(id))
  }

  leaseKeys(id: number): number {
    return this.#context.content.leaseKeys(id) + (this.leaseKeyChanges.get(id) ?? 0)
  }

  *keysOf(lease: number): Iterable<KeyHead> {
    for (const head of this.#context.content.keysOf(lease)) {
      if (!this.#changed.has(head.key)) yield head
    }
    for (const entry of this.#changed.values()) if (entry?.lease === lease) yield entry
  }

  /** Adds the changes of a commit. Returns its revision. */
  add(writes: readonly Write[]): number {
    if (writes.length === 0) return this.revision
    this.revision += 1
    const changes: Change[] = []
    for (const { before, change } of writes) {
      const isPut = change.kind === 'put'
      this.#changed.set(isPut ? change.entry.key : change.key, isPut ? change.entry : undefined)
      this.#attach(before, isPut ? change.entry : undefined)
      changes.push(change)
    }
    this.#writes += changes.length
    this.batches.push({ revision: this.revision, changes })
    return this.revision
  }

  grant(lease: Lease): void {
    this.#writes += 1
    this.#leases.set(lease.id, lease.ttlMs)
    this.granted.set(lease.id, lease)
    this.ended.delete(lease.id)
  }

  /** Removes a lease. Its keys must be deleted first. */
  endLease(id: number): void {
    this.#writes += 1
    this.#leases.set(id, undefined)
    this.granted.delete(id)
    this.ended.add(id)
  }

  /** The state after the group. Valid once the group is encoded. */
  get state(): StoredState {
    return { ...this.#from, revision: this.revision, logged: this.#logged }
  }

  /** Returns all writes of the group, the state last. Call it once, after all jobs are decided. */
  *encode(): Generator<StoreWrite, void, undefined> {
    const { store, content } = this.#context
    const { generation } = content
    for (const { revision, changes } of this.batches) {
      for (const change of changes) yield kvWrite(store, generation, change)
      const value = encodeBatch(changes, this.#logged)
      this.#logged += value.length
      yield { table: store.log, key: numberKey(revision), value }
    }
    for (const { lease, key, isOn } of this.#attached) {
      const value = isOn ? NOTHING : undefined
      yield { table: store.leased, key: leasedKey(generation, lease, key), value }
    }
    for (const [id, ttlMs] of this.#leases) {
      const value = ttlMs === undefined ? undefined : numberKey(ttlMs)
      yield { table: store.leases, key: leaseKey(generation, id), value }
    }
    yield store.putState(this.state)
  }

  /** Detaches a key from its previous lease, and attaches it to its new one. */
  #attach(before: KeyHead | undefined, entry: KeyValue | undefined): void {
    const from = before?.lease ?? 0
    const to = entry?.lease ?? 0
    if (from === to) return
    const key = before?.key ?? entry?.key ?? ''
    if (from !== 0) this.#recordAttached({ lease: from, key, isOn: false })
    if (to !== 0) this.#recordAttached({ lease: to, key, isOn: true })
  }

  #recordAttached(attached: Attached): void {
    const { lease, isOn } = attached
    this.#writes += 1
    this.#attached.push(attached)
    this.leaseKeyChanges.set(lease, (this.leaseKeyChanges.get(lease) ?? 0) + (isOn ? 1 : -1))
  }
}

function kvWrite(store: Store, generation: number, change: Change): StoreWrite {
  const isPut = change.kind === 'put'
  return {
    table: store.kv,
    key: entryKey(generation, isPut ? change.entry.key : change.key),
    value: isPut ? encodeEntry(change.entry) : undefined,
  }
}
