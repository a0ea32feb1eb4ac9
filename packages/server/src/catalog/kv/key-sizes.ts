/**
 * Measures the bytes that users store under each name: the size of a key and its value, or the size
 * of all keys inside a raftd lease with that name.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import type { LeaseMeta } from '../leases/lease-meta.ts'
import { compareLeases, type LeaseTable } from '../leases/lease-table.ts'
import { sizeOfHeld, type KvTable } from '../view/kv-table.ts'

type Add = (name: string, bytes: number) => void

/** The functions that end the subscriptions of a census. */
type Unfollows = (() => void)[]

const KEYS_PER_STEP = 256

/** The size of a key that has this value. */
export function sizeOfKey(key: string, value: Uint8Array): number {
  return Buffer.byteLength(key) + value.length
}

export class KeySizes {
  readonly #core: CatalogCore
  readonly #unfollows: Unfollows = []

  constructor(core: CatalogCore) {
    this.#core = core
  }

  get isLoaded(): boolean {
    return this.#core.view.isBuilt
  }

  /** Returns 0 for a missing key. */
  of(key: string): number {
    const held = this.#core.loadedTables?.kv.get(kvKey(key))
    return held ? sizeOfHeld(held) : 0
  }

  /** Returns the size of a key inside a raftd lease, or 0. */
  inLease(id: number, key: string): number {
    const entry = this.#core.loadedTables?.leases.inner(id).get(key)
    return entry ? sizeOfKey(key, entry.value) : 0
  }

  /**
   * Whether a session holds a key below the folder of this key, or below the parent of that folder.
   * The parent must not be a top-level folder, which unrelated programs often share.
   */
  isBesideLock(key: string): boolean {
    const folders = key.split('/').slice(0, -1)
    if (folders.length === 0) return false
    const prefix = `${(folders.length > 2 ? folders.slice(0, -1) : folders).join('/')}/`
    const [locked] = this.#core.loadedTables?.marks.lockedFrom(prefix).next().value ?? []
    return locked?.startsWith(prefix) ?? false
  }

  /** Returns the name of a raftd lease if the lease does not contain this key yet. */
  leaseWithout(id: number, key: string): string | undefined {
    const leases = this.#core.loadedTables?.leases
    return leases?.inner(id).has(key) === false ? leases.get(id)?.name : undefined
  }

  /** Calls `listener` whenever the view is replaced. `census` then has to run again. */
  onReplace(listener: () => void): void {
    this.#core.view.replacements.add(listener)
  }

  /**
   * Reports every current size to `add` once, in steps, and then reports every later change in
   * size. The catalog may change between steps. Each step yields the number of items that it
   * processed. Starting a census stops the reports of the previous census.
   */
  *census(add: Add): Generator<number, void> {
    const tables = this.#core.loadedTables
    if (!tables) return
    this.endCensus()
    yield* censusOfKeys(tables.kv, add, this.#unfollows)
    yield* censusOfLeases(tables.leases, add, this.#unfollows)
  }

  endCensus(): void {
    for (const unfollow of this.#unfollows.splice(0)) unfollow()
  }
}

function* censusOfKeys(kv: KvTable, add: Add, unfollows: Unfollows): Generator<number, void> {
  let next: string | undefined = KV_PREFIX
  const unfollow = kv.resizes.add((stored, bytes) => {
    if (next === undefined || compareKeys(stored, next) < 0) add(userKey(stored), bytes)
  })
  unfollows.push(unfollow)
  while (next !== undefined) {
    const keys = kv.from(next)
    let count = 0
    next = undefined
    for (const held of keys) {
      if (count === KEYS_PER_STEP) {
        next = held.key
        break
      }
      add(userKey(held.key), sizeOfHeld(held))
      count += 1
    }
    yield count
  }
}

function* censusOfLeases(
  leases: LeaseTable,
  add: Add,
  unfollows: Unfollows,
): Generator<number, void> {
  let last: LeaseMeta | undefined
  let isOver = false
  const unfollow = leases.resizes.add((meta, bytes) => {
    if (isOver || (last && compareLeases(meta, last) <= 0)) add(meta.name, bytes)
  })
  unfollows.push(unfollow)
  for (;;) {
    const { value: meta } = leases.named('', last).next()
    if (!meta) break
    last = meta
    add(meta.name, leases.innerBytes(meta.id))
    yield 1
  }
  isOver = true
}
