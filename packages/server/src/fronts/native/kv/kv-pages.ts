/**
 * The keys below a prefix, page by page.
 *
 * @module
 */

import { base64Of, type KvEntry, type KvList } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { Later, Steps } from '@rollcall/runtime'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import { compareKeys, type Kv, type KeyValue } from '../../../operations/index.ts'
import { atOnce, type AnswerCache } from '../../shared/answers/answer-cache.ts'
import { JSON_HEADERS } from '../../shared/json-type.ts'
import { Piece, piecesOf } from '../../shared/answers/pieces.ts'
import { cursorOf, cursorText, pageSizeOf } from '../cursors.ts'
import { SharedBody, type Slot } from '../../shared/answers/shared-body.ts'
import { viewerOf } from '../../shared/readers.ts'
import { presentChange } from './kv-history-routes.ts'

type KvPageQuery = Omit<QueryOf<'GET /kv'>, 'keysOnly' | 'details'> & {
  readonly keysOnly?: boolean
  readonly details?: boolean
}

/** A page ends with the value that exceeds this size, even if `limit` allows more entries. */
const PAGE_MAX_BYTES = 4 * 1_024 * 1_024

/**
 * If a cached page is more revisions behind than this, encoding it again is cheaper than searching
 * for changes.
 */
const REVISIONS_MAX = 256
/** The parameters on which a page depends, besides its prefix. */
const OF_PAGE = ['limit', 'cursor', 'keysOnly', 'separator', 'contains', 'valueContains', 'details']
const HEAD = { status: 200, headers: JSON_HEADERS }

interface Page extends SharedBody {
  readonly revision: number
  /** Whether the page describes a session, which may change while its keys stay the same. */
  readonly hasSessions: boolean
}

/** Returns one page of a view at `revision`. Throws `invalid_argument`, `limit_exceeded`. */
export function kvPageAnswer(
  { answers, limits }: { readonly answers: AnswerCache; readonly limits: { pageMax: number } },
  request: Pick<PlainRequest, 'operations' | 'headers'>,
  { query, revision }: { readonly query: KvPageQuery; readonly revision: number },
): Later<PlainAnswer> {
  const { operations } = request
  const { kv } = operations.catalog
  const { prefix = '', cursor } = query
  const isSame = (before: Page): boolean =>
    !before.hasSessions &&
    revision - before.revision <= REVISIONS_MAX &&
    kv.changesSince(prefix, before.revision)?.length === 0
  const make = (slot: Slot, before: Page | undefined): Steps<Page> => {
    // The revision is the last piece of the text, so the other pieces can be reused after a write
    // to an unrelated key.
    const page = before && isSame(before) ? undefined : kvPageOf(kv, query, limits.pageMax)
    const pieces = page ? piecesOf(JSON.stringify(page).slice(0, -1)) : before?.pieces.slice(0, -1)
    const body = new SharedBody(slot, HEAD, [
      ...(pieces ?? []),
      new Piece(`,"revision":${revision}}`),
    ])
    const hasSessions = page?.entries.some(({ session }) => session !== undefined) === true
    // A client that reads all keys must not displace the other answers.
    return atOnce(Object.assign(body, { revision, hasSessions, isBrief: cursor !== undefined }))
  }
  const asked = JSON.stringify([prefix, query], OF_PAGE)
  const id = `native keys ${viewerOf(operations)}${asked}`
  return answers.answer({ id, version: () => revision, make }, request)
}

/** Returns one page of keys. `next` is the cursor of the following page. */
function kvPageOf(kv: Kv, query: KvPageQuery, pageMax: number): Omit<KvList, 'revision'> {
  const { prefix = '', cursor } = query
  const limit = pageSizeOf(query, pageMax)
  // A cursor contains the last key or folder of the previous page.
  const after = cursor === undefined ? undefined : cursorText(cursor, prefix)
  const { separator, contains, valueContains, details } = query
  const found = kv.list({ prefix, after, limit, separator, contains, valueContains, details })
  const entries: KvEntry[] = []
  let bytes = 0
  for (const entry of found.entries) {
    const shown = presentEntry(entry, query.keysOnly)
    if (entry.flags !== undefined) shown.flags = entry.flags
    if (entry.session) shown.session = entry.session
    if (entry.lines) shown.lines = [...entry.lines]
    if (entry.changed) shown.changed = presentChange(entry.changed)
    if (details) shown.bytes = entry.value.length
    entries.push(shown)
    if (query.keysOnly !== true) bytes += entry.value.length
    if (bytes > PAGE_MAX_BYTES) break
  }
  const isCut = entries.length < found.entries.length
  const last = isCut ? entries.at(-1)?.key : found.last
  const folders = found.folders.filter((folder) => compareKeys(folder, last ?? '') <= 0)
  const next = (found.more || isCut) && last !== undefined ? cursorOf(last) : null
  return { entries, ...(separator !== undefined && { folders }), next }
}

/** Returns the JSON form of a key. */
export function presentEntry(entry: KeyValue, keysOnly = false): KvEntry {
  const { key, value, modRevision, createRevision, lease } = entry
  return {
    key,
    ...(!keysOnly && { valueBase64: base64Of(value) }),
    modRevision,
    createRevision,
    ...(lease > 0 && { lease }),
  }
}
