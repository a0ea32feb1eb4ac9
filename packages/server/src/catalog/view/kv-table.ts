import { compareText, getOrAdd, Listeners, removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { KV_PREFIX, userKey } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import { ShardedMap } from '../collections/sharded-map.ts'
import { isSameValue, packValue, unpackValue, type PackedValue } from './packed-value.ts'
import type { Reducer } from './reducer.ts'

/** Surrogates, and characters whose order differs between text and bytes. */
const ABOVE_PLAIN = /[\ud800-\uffff]/

/** A key as the view stores it: the name includes the family prefix, and the value is packed. */
export interface HeldKey {
  readonly key: string
  readonly value: PackedValue
  readonly createRevision: number
  readonly modRevision: number
  readonly lease: number
}

/** Converts a key in the view to what users see. */
export function presentHeld(held: HeldKey): KeyValue {
  const { key, value, createRevision, modRevision, lease } = held
  return { key: userKey(key), value: unpackValue(value), createRevision, modRevision, lease }
}

/** The bytes of a key and its value, as users see them. */
export function sizeOfHeld({ key, value }: HeldKey): number {
  return Buffer.byteLength(key) - KV_PREFIX.length + value.length
}

function largeValueBytesOf(held: HeldKey | undefined): number {
  return typeof held?.value === 'object' ? held.value.length : 0
}

/** The users' keys, by name, sorted, and by lease. The names have their family in front. */
export class KvTable implements Reducer {
  /** Notified of every change in a key's `sizeOfHeld`. */
  readonly resizes = new Listeners<[stored: string, bytes: number]>()
  /**
   * While a view is being built, the table that this table will replace. Equal keys and values are
   * shared with it, so they are in memory only once.
   */
  earlier: KvTable | undefined
  readonly #entries = new ShardedMap<HeldKey>()
  /**
   * True while all keys have the same order as text and as bytes. The built-in comparison is three
   * times as fast.
   */
  #isPlain = true
  readonly #order = new OrderedMap<string, HeldKey>(undefined, (left, right) =>
    this.#compare(left, right),
  )
  /** Deleted keys that are still in the sorted list. */
  #gone: string[] = []
  readonly #ofLease = new Map<number, Set<string>>()
  #bytes = 0
  #largeValueBytes = 0

  get size(): number {
    return this.#entries.size
  }

  /** The sum of `sizeOfHeld`. */
  get bytes(): number {
    return this.#bytes
  }

  /** The bytes of the values that are outside the heap. */
  get largeValueBytes(): number {
    return this.#largeValueBytes
  }

  get(stored: string): HeldKey | undefined {
    return this.#entries.get(stored)
  }

  put(entry: KeyValue): void {
    const before = this.#entries.get(entry.key)
    if (before) this.#unlink(before)
    else if (this.#isPlain && ABOVE_PLAIN.test(entry.key)) this.#isPlain = false
    // Reuse the existing string, so that there is only one copy.
    const twin = this.earlier?.get(entry.key)
    const key = (before ?? twin)?.key ?? entry.key
    const { createRevision, modRevision, lease } = entry
    const packed = packValue(entry.value)
    const value = twin && isSameValue(twin.value, packed) ? twin.value : packed
    const held = { key, value, createRevision, modRevision, lease }
    this.#entries.set(key, held)
    this.#order.set(key, held)
    this.#resize(key, before, held)
    if (lease !== 0) getOrAdd(this.#ofLease, lease, () => new Set()).add(key)
  }

  delete(key: string): void {
    const before = this.#entries.take(key)
    if (!before) return
    this.#unlink(before)
    this.#gone.push(before.key)
    this.#resize(key, before)
  }

  settle(): void {
    if (this.#gone.length === 0) return
    this.#order.deleteKeys(this.#gone)
    this.#gone = []
  }

  /** Returns keys in order, starting with `from`. */
  from(from: string): Iterable<HeldKey> {
    return this.#order.values(from)
  }

  /**
   * Visits the keys from `from` (inclusive) to `to` (exclusive). This is several times as fast as
   * the method `from`.
   */
  visit(from: string, to: string, act: (held: HeldKey) => void): void {
    this.#order.forRange(from, to, false, (_, held) => {
      act(held)
    })
  }

  /** Returns the stored keys that are attached to a lease, unsorted. */
  ofLease(lease: number): Iterable<string> {
    return this.#ofLease.get(lease) ?? []
  }

  #compare(left: string, right: string): number {
    return this.#isPlain ? compareText(left, right) : compareKeys(left, right)
  }

  #resize(key: string, before: HeldKey | undefined, after?: HeldKey): void {
    const bytes = (after ? sizeOfHeld(after) : 0) - (before ? sizeOfHeld(before) : 0)
    this.#bytes += bytes
    this.#largeValueBytes += largeValueBytesOf(after) - largeValueBytesOf(before)
    if (!this.resizes.isEmpty) this.resizes.notify(key, bytes)
  }

  #unlink({ key, lease }: HeldKey): void {
    if (lease !== 0) removeFrom(this.#ofLease, lease, key)
  }
}
