/**
 * One page of the users' keys: all below a prefix, those of one folder, or those that a search finds.
 *
 * @module
 */

import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { kvKey, userKey } from '../key-schema.ts'
import { textAfterPrefix, type KeySelection } from './key-selection.ts'
import type { LeaseFilter } from '../leases/find-lease.ts'
import { KV_LIMITS } from '../limits.ts'
import type { KeySession } from '../sessions/sessions.ts'
import { presentHeld, type HeldKey, type KvTable } from '../view/kv-table.ts'

export interface KvQuery {
  readonly prefix: string
  /** A key, or a folder. */
  readonly after?: string | undefined
  /** The maximum number of keys and folders together. */
  readonly limit: number
  /** Default: all keys. */
  readonly among?: KeySelection | undefined
  /** The sessions that an entry may describe. Default: all. */
  readonly sessions?: LeaseFilter | undefined
  /** Keys that contain it after the prefix are returned as their folder, which ends with it. */
  readonly separator?: string | undefined
  /** Words that a key must all contain, in any letter case. */
  readonly contains?: string | undefined
}

export interface KvPage {
  /** `flags` is absent for 0. */
  readonly entries: readonly (KeyValue & {
    readonly flags?: string
    readonly session?: KeySession
  })[]
  readonly folders: readonly string[]
  readonly more: boolean
  /** The last key or folder that was read. A search may have read further than its last match. */
  readonly last: string | undefined
}

export function listKeys(table: KvTable, query: KvQuery): KvPage {
  const { prefix, after, limit, among } = query
  const words = [...new Set(query.contains?.toLowerCase().match(/\S+/g))]
  const page = { entries: [] as KeyValue[], folders: [] as string[], last: after }
  const afterFolder = after === undefined ? undefined : folderOf(after, query)
  let from = afterFolder === undefined ? (after ?? prefix) : textAfterPrefix(afterFolder)
  if (from !== undefined && compareKeys(from, prefix) < 0) from = prefix
  let read = 0
  while (from !== undefined) {
    const range: Iterable<HeldKey> = table.from(kvKey(from))
    from = undefined
    for (const held of range) {
      const key = userKey(held.key)
      if (key === after) continue
      if (!key.startsWith(prefix)) break
      if (among && !among.has(key)) {
        from = among.after(key)
        break
      }
      const isFull = page.entries.length + page.folders.length === limit
      if (isFull || (words.length > 0 && read === KV_LIMITS.searchedKeys)) {
        return { ...page, more: true }
      }
      read += 1
      page.last = key
      if (words.length > 0 && !containsAll(key.toLowerCase(), words)) continue
      const folder = folderOf(key, query)
      if (folder === undefined) page.entries.push(presentHeld(held))
      else {
        page.folders.push(folder)
        page.last = folder
        from = textAfterPrefix(folder)
        break
      }
    }
  }
  return { ...page, more: false }
}

function folderOf(key: string, { prefix, separator }: KvQuery): string | undefined {
  if (separator === undefined) return undefined
  const at = key.indexOf(separator, prefix.length)
  return at < 0 ? undefined : key.slice(0, at + separator.length)
}

function containsAll(text: string, words: readonly string[]): boolean {
  return words.every((word) => text.includes(word))
}
