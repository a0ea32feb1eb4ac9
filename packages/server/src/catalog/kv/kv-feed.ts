/**
 * The recent changes of users' keys, and their subscribers.
 *
 * @module
 */

import { appendTo, type MemoryHolder } from '@rollcall/runtime'
import {
  ChangeRing,
  feedLimitsFor,
  type FeedLimits,
  type RevisionChanges,
  type RingLimits,
} from '../collections/change-ring.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import { compareKeys } from '../engine/key-order.ts'
import { presentHeld, type HeldKey, type KvTable } from '../view/kv-table.ts'
import type { Batch, KeyValue } from '../engine.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import { PrefixListeners } from './prefix-listeners.ts'

/** The memory of a change besides its texts. A large value is a byte array, which needs more. */
const OVERHEAD_BYTES = { delete: 80, put: 176, byteArray: 256 }

/** The revisions of the latest deletes, by stored key. */
export class DeletedKeys {
  readonly #revisions = new OrderedMap<string, number>(undefined, compareKeys)
  readonly #limits: RingLimits
  #floor: number
  #bytes = 0

  constructor(floor: number, limits: RingLimits) {
    this.#floor = floor
    this.#limits = limits
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /** Deletes up to and including this revision have been forgotten. */
  get floor(): number {
    return this.#floor
  }

  /** A change is the name of a deleted key, or a key that was put. */
  append({ revision, changes }: RevisionChanges<HeldKey | string>): void {
    for (const change of changes) {
      const { size } = this.#revisions
      if (typeof change === 'string') this.#revisions.set(change, revision)
      else if (change.createRevision === revision) this.#revisions.delete(change.key)
      this.#bytes += (this.#revisions.size - size) * sizeOfChange(changedKeyOf(change))
    }
    if (this.#revisions.size <= this.#limits.changes && this.#bytes <= this.#limits.bytes) return
    this.#revisions.clear()
    this.#bytes = 0
    this.#floor = revision
  }

  /** Returns 0 if no delete is known. */
  of(stored: string): number {
    return this.#revisions.get(stored) ?? 0
  }

  /**
   * Returns the revision of the latest delete of a key from `from` (inclusive) to `to` (exclusive),
   * or 0 if none is known.
   */
  lastBetween(from: string, to: string): number {
    let last = 0
    this.#revisions.forRange(from, to, false, (_, revision) => {
      if (revision > last) last = revision
    })
    return last
  }
}

/** The changes of one revision below a prefix. */
export interface KvChanges {
  readonly revision: number
  readonly puts: readonly KeyValue[]
  readonly deletes: readonly string[]
}

export type KvListener = (changes: KvChanges) => void

/** An entry of the view, or the name of a deleted key. */
type KeptChange = HeldKey | string

export class KvFeed implements MemoryHolder {
  readonly #limits: FeedLimits
  readonly #ring: ChangeRing<KeptChange>
  readonly #listeners = new PrefixListeners<KvChanges>()
  #revision = 0
  #deleted: DeletedKeys | undefined

  constructor(limits: FeedLimits = feedLimitsFor()) {
    this.#limits = limits
    this.#ring = new ChangeRing(sizeOfChange, limits.keys)
  }

  /** The memory that the feed holds, including recent values that the view also references. */
  get heldBytes(): number {
    return this.#ring.heldBytes + (this.#deleted?.heldBytes ?? 0)
  }

  release(bytes: number): void {
    this.#ring.release(bytes)
  }

  /**
   * The index of recent deletes. It is built from the recent changes on first use, and maintained
   * from then on.
   */
  get deleted(): DeletedKeys {
    if (this.#deleted) return this.#deleted
    const { floor } = this.#ring
    this.#deleted = new DeletedKeys(floor, this.#limits.deletes)
    for (const changes of this.#ring.since(floor) ?? []) this.#deleted.append(changes)
    return this.#deleted
  }

  /** Adds the changes of a revision. The table must contain them already. */
  append({ revision, changes }: Batch, kv: KvTable): void {
    this.#revision = revision
    const kept: KeptChange[] = []
    for (const change of changes) {
      const isPut = change.kind === 'put'
      const key = isPut ? change.entry.key : change.key
      if (key.startsWith(KV_PREFIX)) kept.push((isPut ? kv.get(key) : undefined) ?? key)
    }
    if (kept.length === 0) return
    // An array that has grown by `push` has capacity for 17 items, whereas a copy has no spare
    // capacity.
    this.#ring.append({ revision, changes: kept.slice() })
    this.#deleted?.append({ revision, changes: kept })
    if (!this.#listeners.isEmpty) this.#notify({ revision, changes: kept })
  }

  /** Starts again at the revision of a new view. */
  restart(revision: number): void {
    this.#revision = revision
    this.#ring.restart(revision)
    this.#deleted = undefined
  }

  subscribe(prefix: string, listener: KvListener): () => void {
    return this.#listeners.add(kvKey(prefix), listener)
  }

  since(prefix: string, revision: number): readonly KvChanges[] | undefined {
    if (revision > this.#revision) return undefined
    const stored = kvKey(prefix)
    return this.#ring.since(revision)?.flatMap((changes) => {
      const below = changesBelow(stored, changes)
      return below ? [below] : []
    })
  }

  /** All listeners of a prefix get the same object, so they can share its encoding. */
  #notify({ revision, changes }: RevisionChanges<KeptChange>): void {
    // One pass, since a delete by prefix may remove thousands of keys that each have a listener.
    const byPrefix = new Map<string, KeptChange[]>()
    for (const change of changes) {
      for (const prefix of this.#listeners.prefixesOf(changedKeyOf(change))) {
        appendTo(byPrefix, prefix, change)
      }
    }
    for (const [prefix, own] of byPrefix) {
      const below = changesBelow(prefix, { revision, changes: own })
      if (below) this.#listeners.notify(prefix, below)
    }
  }
}

/** Whether exactly this key was written or deleted. A subscription also covers longer keys. */
export function changesKey({ puts, deletes }: KvChanges, key: string): boolean {
  return deletes.includes(key) || puts.some((entry) => entry.key === key)
}

/** Converts an entry of the engine to what users see. */
export function toUserEntry(entry: KeyValue): KeyValue {
  const { key, value, createRevision, modRevision, lease } = entry
  return { key: userKey(key), value, createRevision, modRevision, lease }
}

function changesBelow(stored: string, changes: RevisionChanges<KeptChange>): KvChanges | undefined {
  const puts: KeyValue[] = []
  const deletes: string[] = []
  for (const change of changes.changes) {
    if (!changedKeyOf(change).startsWith(stored)) continue
    if (typeof change === 'string') deletes.push(userKey(change))
    else puts.push(presentHeld(change))
  }
  if (puts.length === 0 && deletes.length === 0) return undefined
  return { revision: changes.revision, puts, deletes }
}

function changedKeyOf(change: KeptChange): string {
  return typeof change === 'string' ? change : change.key
}

function sizeOfChange(change: KeptChange): number {
  if (typeof change === 'string') return OVERHEAD_BYTES.delete + change.length
  const { key, value } = change
  const arrayBytes = typeof value === 'string' ? 0 : OVERHEAD_BYTES.byteArray
  return OVERHEAD_BYTES.put + key.length + value.length + arrayBytes
}
