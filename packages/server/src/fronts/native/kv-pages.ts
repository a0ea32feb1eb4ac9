/**
 * The keys below a prefix, page by page.
 *
 * @module
 */

import {
  LIMITS,
  invalidArgument,
  limitExceeded,
  type KvEntry,
  type KvList,
} from '@rollcall/protocol'
import { compareKeys, type Kv } from '../../operations/index.ts'
import { presentEntry } from '../shared/present-entry.ts'

export interface KvPageQuery {
  readonly prefix?: string | undefined
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
  readonly keysOnly?: boolean | undefined
  readonly separator?: string | undefined
  readonly contains?: string | undefined
}

/** A page ends with the value that exceeds this size, even if `limit` allows more entries. */
const PAGE_MAX_BYTES = 4 * 1_024 * 1_024

/** Returns one page; `next` is the cursor of the following one. Throws `invalid_argument`, `limit_exceeded`. */
export function kvPageOf(kv: Kv, query: KvPageQuery, pageMax: number): Omit<KvList, 'revision'> {
  const { prefix = '', limit = Math.min(LIMITS.pageDefault, pageMax), cursor } = query
  if (limit > pageMax) throw limitExceeded('page size', pageMax, limit)
  const after = cursor === undefined ? undefined : parseCursor(cursor, prefix)
  const { separator, contains } = query
  const found = kv.list({ prefix, after, limit, separator, contains })
  const entries: KvEntry[] = []
  let bytes = 0
  for (const entry of found.entries) {
    const shown = presentEntry(entry, query.keysOnly)
    if (entry.flags !== undefined) shown.flags = entry.flags
    if (entry.session) shown.session = entry.session
    entries.push(shown)
    if (query.keysOnly !== true) bytes += entry.value.length
    if (bytes > PAGE_MAX_BYTES) break
  }
  const isCut = entries.length < found.entries.length
  const last = isCut ? entries.at(-1)?.key : found.last
  const folders = found.folders.filter((folder) => compareKeys(folder, last ?? '') <= 0)
  const next = (found.more || isCut) && last !== undefined ? formatCursor(last) : null
  return { entries, ...(separator !== undefined && { folders }), next }
}

/** A cursor contains the last key or folder of the previous page. */
function formatCursor(key: string): string {
  return Buffer.from(key).toString('base64url')
}

function parseCursor(cursor: string, prefix: string): string {
  const key = Buffer.from(cursor, 'base64url').toString()
  if (key.startsWith(prefix) && formatCursor(key) === cursor) return key
  const message = 'The cursor does not belong to this list; omit it to start from the first page.'
  throw invalidArgument(message, { field: 'cursor' })
}
