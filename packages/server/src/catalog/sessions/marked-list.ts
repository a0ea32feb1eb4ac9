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

type Has = (key: string) => boolean

export function* heldBelow(kv: KvTable, prefix: string, has?: Has): Generator<HeldKey, void> {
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
  has?: Has,
): MarkedKey[] {
  const { listedKeys, listedBytes } = MARKED_LIMITS
  const found: HeldKey[] = []
  let bytes = 0
  for (const held of heldBelow(kv, prefix, has)) {
    bytes += held.key.length + held.value.length
    if (bytes > listedBytes) throw limitExceeded('bytes in one list', listedBytes, bytes)
    const count = found.push(held)
    if (count > listedKeys) throw limitExceeded('keys in one list', listedKeys, count)
  }
  return found.map((held) => marks.present(held))
}
