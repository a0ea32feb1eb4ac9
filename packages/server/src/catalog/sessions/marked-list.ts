/**
 * Lists all keys below a prefix at one revision. Collecting them takes about a millisecond for
 * 50,000 keys. The expensive part, converting each key for the caller, happens during iteration,
 * which the reader may split into time slices.
 *
 * @module
 */

import { checkLimit } from '@rollcall/protocol/errors'
import { compareKeys } from '../engine/key-order.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import { textAfterPrefix, KeySelection } from '../kv/key-selection.ts'
import { MARKED_LIMITS } from '../limits.ts'
import type { HeldKey, KvTable } from '../view/kv-table.ts'
import type { ViewTables } from '../view/tables.ts'
import type { MarkedKey } from './mark-table.ts'

export interface Below {
  readonly prefix: string
  /** The keys that the caller may read. Default: all keys. */
  readonly readable?: KeySelection | undefined
}

/** A snapshot of the keys below a prefix. Later writes do not change it. */
export interface MarkedList extends Iterable<MarkedKey> {
  readonly size: number
  /** The size of all names and values. */
  readonly bytes: number
}

const ALL_KEYS = new KeySelection([], () => true)
const KV_END = textAfterPrefix(KV_PREFIX) as string

/** Returns the ranges of stored keys, each with its first key and the first key after it. */
export function storedRanges({ prefix, readable = ALL_KEYS }: Below): [string, string][] {
  return readable
    .rangesBelow(prefix)
    .map(({ from, to }) => [kvKey(from), to === undefined ? KV_END : kvKey(to)])
}

export function visitBelow(kv: KvTable, below: Below, act: (held: HeldKey) => void): void {
  for (const [from, to] of storedRanges(below)) kv.visit(from, to, act)
}

/** Throws `limit_exceeded`. */
export function listMarked(
  { kv, marks }: Pick<ViewTables, 'kv' | 'marks'>,
  below: Below,
): MarkedList {
  const found: HeldKey[] = []
  let bytes = 0
  visitBelow(kv, below, (held) => {
    bytes += held.key.length + held.value.length
    checkSize(found.push(held), bytes)
  })
  const present = marks.frozen()
  return {
    size: found.length,
    bytes,
    *[Symbol.iterator]() {
      for (const held of found) yield present(held)
    },
  }
}

/** Cuts each key after the first separator that follows the prefix. Throws `limit_exceeded`. */
export function listNames(kv: KvTable, below: Below, separator: string): string[] {
  const names: string[] = []
  const start = kvKey(below.prefix).length
  let bytes = 0
  let folder: string | undefined
  visitBelow(kv, below, ({ key }) => {
    if (folder !== undefined && key.startsWith(folder)) return
    const at = separator === '' ? -1 : key.indexOf(separator, start)
    folder = at < 0 ? undefined : key.slice(0, at + separator.length)
    const name = userKey(folder ?? key)
    bytes += name.length
    checkSize(names.push(name), bytes)
  })
  return names
}

/**
 * Returns the longest start of `prefix` that some key shares, but at least the first folder of
 * `prefix`.
 */
export function sharedStart(kv: KvTable, { prefix, readable }: Below): string {
  let shared = prefix.slice(0, prefix.indexOf('/') + 1) || prefix
  let witness: string | undefined
  for (const character of prefix.slice(shared.length)) {
    const longer = shared + character
    if (witness?.startsWith(longer) !== true) witness = firstBelow(kv, { prefix: longer, readable })
    if (witness === undefined) break
    shared = longer
  }
  return shared
}

function firstBelow(kv: KvTable, below: Below): string | undefined {
  for (const [from, to] of storedRanges(below)) {
    const [first] = kv.from(from)
    if (first && compareKeys(first.key, to) < 0) return userKey(first.key)
  }
  return undefined
}

function checkSize(keys: number, bytes: number): void {
  const { listedKeys, listedBytes } = MARKED_LIMITS
  checkLimit('bytes in one list', listedBytes, bytes)
  checkLimit('keys in one list', listedKeys, keys)
}
