/**
 * One page of the users' keys: all below a prefix, those of one folder, or those that a search finds.
 *
 * @module
 */

import type { KeyValue } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import type { LastChange } from '../history/kv-history.ts'
import { kvKey, userKey } from '../key-schema.ts'
import { textAfterPrefix, type KeySelection } from './key-selection.ts'
import type { LeaseFilter } from '../leases/find-lease.ts'
import { KV_LIMITS } from '../limits.ts'
import type { KeySession } from '../sessions/sessions.ts'
import { presentHeld, type HeldKey, type KvTable } from '../view/kv-table.ts'
import { linesWith, type FoundLine } from './value-search.ts'

export interface KvQuery {
  readonly prefix: string
  /** Starts the page after this key or folder. */
  readonly after?: string | undefined
  /** The maximum number of keys and folders together. */
  readonly limit: number
  /** The keys that may be listed. Default: all keys. */
  readonly among?: KeySelection | undefined
  /** The sessions that an entry may describe. Default: all. */
  readonly sessions?: LeaseFilter | undefined
  /**
   * The folder separator. A key that contains it after the prefix is returned as a folder, whose
   * name ends with the separator.
   */
  readonly separator?: string | undefined
  /** Words that must all occur in a key, ignoring case. */
  readonly contains?: string | undefined
  /** Text that a value must contain, ignoring case. */
  readonly valueContains?: string | undefined
  /** Whether entries say when they were changed. */
  readonly details?: boolean | undefined
}

interface ListedKey extends KeyValue {
  /** The key's flags. Absent if they are 0. */
  readonly flags?: string
  readonly session?: KeySession
  readonly changed?: LastChange | undefined
  readonly lines?: readonly FoundLine[]
}

export interface KvPage {
  readonly entries: readonly ListedKey[]
  readonly folders: readonly string[]
  readonly more: boolean
  /** The last key or folder that was read. A search may have read further than its last match. */
  readonly last: string | undefined
}

export function listKeys(table: KvTable, query: KvQuery): KvPage {
  const { prefix, after, among } = query
  const limit = Math.min(query.limit, query.details ? KV_LIMITS.detailedKeys : Infinity)
  const page = { entries: [] as ListedKey[], folders: [] as string[], last: after }
  const afterFolder = after === undefined ? undefined : folderOf(after, query)
  let from = afterFolder === undefined ? (after ?? prefix) : textAfterPrefix(afterFolder)
  if (from !== undefined && compareKeys(from, prefix) < 0) from = prefix
  const search = new Search(query)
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
      if (isFull || search.isSpent) return { ...page, more: true }
      page.last = key
      const entry = search.match(key, held)
      if (!entry) continue
      const folder = folderOf(key, query)
      if (folder === undefined) page.entries.push(entry)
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

/** The conditions of a list on names and values, and the work that one page may spend on them. */
class Search {
  readonly #words: readonly string[]
  readonly #inValue: string | undefined
  #keys = 0
  #bytes = 0

  constructor({ contains = '', valueContains }: KvQuery) {
    this.#words = [...new Set(contains.toLowerCase().match(/\S+/g))]
    this.#inValue = valueContains
  }

  get isSpent(): boolean {
    const keysMax = this.#inValue === undefined ? KV_LIMITS.searchedKeys : KV_LIMITS.searchedValues
    return this.#keys === keysMax || this.#bytes > KV_LIMITS.searchedBytes
  }

  match(key: string, held: HeldKey): ListedKey | undefined {
    if (this.#words.length === 0 && this.#inValue === undefined) return presentHeld(held)
    this.#keys += 1
    const name = key.toLowerCase()
    if (!this.#words.every((word) => name.includes(word))) return undefined
    if (this.#inValue === undefined) return presentHeld(held)
    this.#bytes += held.value.length
    const lines = linesWith(held.value, this.#inValue)
    return lines.length > 0 ? { ...presentHeld(held), lines } : undefined
  }
}
