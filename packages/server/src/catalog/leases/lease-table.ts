import { getOrAdd, Listeners, removeFrom } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { parseLeaseKey } from '../key-schema.ts'
import { OrderedMap } from '../collections/ordered-map.ts'
import type { Reducer } from '../view/reducer.ts'
import { readMeta, type LeaseMeta } from './lease-meta.ts'

type LeasePlace = Pick<LeaseMeta, 'name' | 'id'>

/** Leases by id and sorted by name, then id, with the keys inside raftd leases. */
export class LeaseTable implements Reducer {
  /** Notified of every change in a lease's `innerBytes`, as long as the lease's record exists. */
  readonly resizes = new Listeners<[meta: LeaseMeta, bytes: number]>()
  readonly #metas = new Map<number, LeaseMeta>()
  readonly #order = new OrderedMap<LeasePlace, LeaseMeta>(undefined, compareLeases)
  readonly #inner = new Map<number, Map<string, KeyValue>>()

  get size(): number {
    return this.#metas.size
  }

  /** Hides a raftd lease after its last key has expired, though its record still exists briefly. */
  get(id: number): LeaseMeta | undefined {
    const meta = this.#metas.get(id)
    return meta && this.#isShown(meta) ? meta : undefined
  }

  put(entry: KeyValue): void {
    const key = parseLeaseKey(entry.key)
    if (key?.kind === 'meta') this.#putMeta(readMeta(key.id, entry))
    else if (key) {
      this.#resize(key, entry)
      getOrAdd(this.#inner, key.id, () => new Map()).set(key.key, entry)
    }
  }

  delete(stored: string): void {
    const key = parseLeaseKey(stored)
    if (key?.kind === 'meta') {
      this.#deleteMeta(key.id)
    } else if (key) {
      this.#resize(key)
      removeFrom(this.#inner, key.id, key.key)
    }
  }

  /**
   * Returns the leases whose names begin with a prefix, sorted by name, then id, after a position.
   */
  *named(namePrefix: string, after?: LeasePlace): Generator<LeaseMeta, void, undefined> {
    const from = after ? { name: after.name, id: after.id + 1 } : { name: namePrefix, id: 0 }
    for (const [{ name }, meta] of this.#order.entries(from)) {
      if (!name.startsWith(namePrefix)) return
      if (this.#isShown(meta)) yield meta
    }
  }

  /** Returns the stored keys inside a raftd lease. */
  inner(id: number): ReadonlyMap<string, KeyValue> {
    return this.#inner.get(id) ?? NO_KEYS
  }

  /** The bytes of the keys inside a raftd lease, with their values. */
  innerBytes(id: number): number {
    let bytes = 0
    for (const [key, entry] of this.inner(id)) bytes += sizeOf(key, entry)
    return bytes
  }

  #putMeta(meta: LeaseMeta): void {
    this.#deleteMeta(meta.id)
    this.#metas.set(meta.id, meta)
    this.#order.set(meta, meta)
    if (!this.resizes.isEmpty) this.resizes.notify(meta, this.innerBytes(meta.id))
  }

  #deleteMeta(id: number): void {
    const meta = this.#metas.get(id)
    if (!meta) return
    this.#order.delete(meta)
    this.#metas.delete(id)
    if (!this.resizes.isEmpty) this.resizes.notify(meta, -this.innerBytes(id))
  }

  #resize({ id, key }: { readonly id: number; readonly key: string }, after?: KeyValue): void {
    const meta = this.#metas.get(id)
    if (!meta || this.resizes.isEmpty) return
    this.resizes.notify(meta, sizeOf(key, after) - sizeOf(key, this.inner(id).get(key)))
  }

  #isShown({ id, kind, state }: LeaseMeta): boolean {
    return kind === 'native' || state === 'CREATE' || this.#inner.has(id)
  }
}

const NO_KEYS: ReadonlyMap<string, KeyValue> = new Map()

function sizeOf(key: string, entry: KeyValue | undefined): number {
  return entry ? Buffer.byteLength(key) + entry.value.length : 0
}

/** The order of `named`. */
export function compareLeases(left: LeasePlace, right: LeasePlace): number {
  return compareKeys(left.name, right.name) || left.id - right.id
}
