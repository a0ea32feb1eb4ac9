/**
 * The content of the engine in memory: keys in order, and the keys of each lease.
 *
 * @module
 */

import { getOrAdd, removeFrom } from '@rollcall/runtime'
import sortedBtree from 'sorted-btree'
import { compareKeys } from '../../catalog/engine/key-order.ts'
import type { Content, KeyHead, Write } from '../../catalog/engine/decide.ts'
import type { KeyValue } from '../../catalog/engine.ts'

// The package is CommonJS, so that its default export is a property of what is imported.
const { default: Tree } = sortedBtree
type Tree = InstanceType<typeof Tree<string, KeyValue>>

export class MemoryContent implements Content {
  revision: number
  readonly #hasLease: (id: number) => boolean
  readonly #entries: Tree = new Tree<string, KeyValue>(undefined, compareKeys)
  readonly #leased = new Map<number, Set<string>>()

  constructor(revision: number, hasLease: (id: number) => boolean) {
    this.revision = revision
    this.#hasLease = hasLease
  }

  get size(): number {
    return this.#entries.size
  }

  get(key: string): KeyValue | undefined {
    return this.#entries.get(key)
  }

  head(key: string): KeyHead | undefined {
    return this.#entries.get(key)
  }

  /** Yields the entries with the prefix in order; with `after`, only those after this key. */
  *below(prefix: string, after?: string): Iterable<KeyValue> {
    const from = after !== undefined && compareKeys(after, prefix) > 0 ? after : prefix
    for (const [key, entry] of this.#entries.entries(from)) {
      if (!key.startsWith(prefix)) return
      if (key !== after) yield entry
    }
  }

  hasLease(id: number): boolean {
    return this.#hasLease(id)
  }

  leaseKeys(id: number): number {
    return this.#leased.get(id)?.size ?? 0
  }

  keysOf(lease: number): KeyHead[] {
    return Array.from(this.#leased.get(lease) ?? [], (key) => this.#entries.get(key)).filter(
      (entry) => entry !== undefined,
    )
  }

  /** Applies the changes of a commit. `revision` is the one it was decided for. */
  apply(writes: readonly Write[], revision: number): void {
    for (const { before, change } of writes) {
      if (before && before.lease !== 0) removeFrom(this.#leased, before.lease, before.key)
      if (change.kind === 'put') this.set(change.entry)
      else this.#entries.delete(change.key)
    }
    this.revision = revision
  }

  /** Adds an entry whose key does not exist. */
  set(entry: KeyValue): void {
    this.#entries.set(entry.key, entry)
    if (entry.lease !== 0) getOrAdd(this.#leased, entry.lease, () => new Set()).add(entry.key)
  }

  /** Returns a function that iterates over the current entries, unaffected by later changes. */
  freeze(): () => Iterable<KeyValue> {
    const entries = this.#entries.clone()
    return () => entries.values()
  }
}
