/**
 * Opaque cursors for the pages of a list.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { checkLimit, invalidArgument, LIMITS, type RegistryError } from '@rollcall/protocol'

export interface PageQuery {
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

/** The parameters that identify a list. A cursor is valid only for the list that returned it. */
export type ListIdentity = readonly (string | boolean | undefined)[]

const DIGEST_LENGTH = 12

/**
 * Reads the page size and the position after which the page begins. Throws `limit_exceeded`,
 * `invalid_argument`.
 */
export function pageOf(
  query: PageQuery,
  list: ListIdentity,
  pageMax: number,
): { readonly limit: number; readonly after: string | undefined } {
  const limit = pageSizeOf(query, pageMax)
  if (query.cursor === undefined) return { limit, after: undefined }
  return { limit, after: cursorText(query.cursor, digestOf(list)).slice(DIGEST_LENGTH) }
}

/** Returns the requested size of a page, or the default. Throws `limit_exceeded`. */
export function pageSizeOf(query: PageQuery, pageMax: number): number {
  const { limit = Math.min(LIMITS.pageDefault, pageMax) } = query
  checkLimit('page size', pageMax, limit)
  return limit
}

/** Returns the cursor of the page that begins after a place; null after the last page. */
export function nextOf(after: string | undefined, list: ListIdentity): string | null {
  return after === undefined ? null : cursorOf(digestOf(list) + after)
}

export function cursorOf(text: string): string {
  return Buffer.from(text).toString('base64url')
}

/** The inverse of `cursorOf`. Throws `invalid_argument` unless the text begins with `start`. */
export function cursorText(cursor: string, start: string = ''): string {
  const text = Buffer.from(cursor, 'base64url').toString()
  if (text.startsWith(start) && cursorOf(text) === cursor) return text
  throw foreignCursor()
}

/** Returns the error for a cursor that does not belong to the requested list. */
export function foreignCursor(): RegistryError {
  const message = 'The cursor does not belong to this list; omit it to start from the first page.'
  return invalidArgument(message, { field: 'cursor' })
}

function digestOf(list: ListIdentity): string {
  const text = JSON.stringify(list)
  return createHash('sha256').update(text).digest('base64url').slice(0, DIGEST_LENGTH)
}
