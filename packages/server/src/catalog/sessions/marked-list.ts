/**
 * All keys below a prefix at one revision.
 *
 * @module
 */

import { limitExceeded } from '@rollcall/protocol/errors'
import { kvKey, userKey } from '../key-schema.ts'
import { MARKED_LIMITS } from '../limits.ts'
import type { HeldKey, KvTable } from '../view/kv-table.ts'
import type { ViewTables } from '../view/tables.ts'
import type { MarkedKey } from './mark-table.ts'

type KeyFilter = (key: string) => boolean

export function* heldBelow(kv: KvTable, prefix: string, has?: KeyFilter): Generator<HeldKey, void> {
  const stored = kvKey(prefix)
  for (const held of kv.from(stored)) {
    if (!held.key.startsWith(stored)) return
    if (!has || has(userKey(held.key))) yield held
  }
}

/** Throws `limit_exceeded`. */
export function listMarked(
  { kv, marks }: Pick<ViewTables, 'kv' | 'marks'>,
  prefix: string,
  has?: KeyFilter,
): MarkedKey[] {
  const found: HeldKey[] = []
  let bytes = 0
  for (const held of heldBelow(kv, prefix, has)) {
    bytes += held.key.length + held.value.length
    checkSize(found.push(held), bytes)
  }
  return found.map((held) => marks.present(held))
}

/** Cuts each key after the first separator that follows the prefix. Throws `limit_exceeded`. */
export function listNames(
  kv: KvTable,
  { prefix, separator }: { readonly prefix: string; readonly separator: string },
  has?: KeyFilter,
): string[] {
  const names: string[] = []
  let bytes = 0
  for (const held of heldBelow(kv, prefix, has)) {
    const key = userKey(held.key)
    const at = separator === '' ? -1 : key.indexOf(separator, prefix.length)
    const name = at < 0 ? key : key.slice(0, at + separator.length)
    if (name === names.at(-1)) continue
    bytes += name.length
    checkSize(names.push(name), bytes)
  }
  return names
}

function checkSize(keys: number, bytes: number): void {
  const { listedKeys, listedBytes } = MARKED_LIMITS
  if (bytes > listedBytes) throw limitExceeded('bytes in one list', listedBytes, bytes)
  if (keys > listedKeys) throw limitExceeded('keys in one list', listedKeys, keys)
}
