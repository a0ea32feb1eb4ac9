/**
 * Leases by the prefix of their name, page by page.
 *
 * @module
 */

import { LIMITS, invalidArgument, limitExceeded, type LeaseList } from '@rollcall/protocol'
import type { LeaseSummary, NativeLeases } from '../../../operations/index.ts'

export interface LeasePageQuery {
  /** The prefix of the names. */
  readonly name?: string | undefined
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

/** Returns one page; `next` is the cursor of the following one. Throws `invalid_argument`, `limit_exceeded`. */
export function leasePageOf(
  leases: NativeLeases,
  query: LeasePageQuery,
  pageMax: number,
): LeaseList {
  const { name: namePrefix = '', limit = Math.min(LIMITS.pageDefault, pageMax), cursor } = query
  if (limit > pageMax) throw limitExceeded('page size', pageMax, limit)
  const after = cursor === undefined ? undefined : parseCursor(cursor, namePrefix)
  const page = leases.list({ namePrefix, after, limit })
  const last = page.leases.at(-1)
  return {
    leases: page.leases.map(present),
    next: page.more && last ? formatCursor(last) : null,
  }
}

function present({ id, name, kind, ttlMs, state }: LeaseSummary): LeaseSummary {
  return { id, name, kind, ttlMs, state }
}

interface Place {
  readonly name: string
  readonly id: number
}

/** A cursor contains the last lease of the previous page. */
function formatCursor({ name, id }: Place): string {
  return Buffer.from(`${id} ${name}`).toString('base64url')
}

const CURSOR = /^([1-9][0-9]{0,15}) (.*)$/s

function parseCursor(cursor: string, namePrefix: string): Place {
  const [, id = '', name = ''] = CURSOR.exec(Buffer.from(cursor, 'base64url').toString()) ?? []
  const place = { name, id: Number(id) }
  if (name.startsWith(namePrefix) && formatCursor(place) === cursor) return place
  const message = 'The cursor does not belong to this list; omit it to start from the first page.'
  throw invalidArgument(message, { field: 'cursor' })
}
