/**
 * Leases by the prefix of their name, page by page.
 *
 * @module
 */

import type { LeaseList } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { LeaseSummary, NativeLeases } from '../../../operations/index.ts'
import { foreignCursor, pageSizeOf } from '../cursors.ts'

/** Returns one page; `next` is the cursor of the following one. Throws `invalid_argument`, `limit_exceeded`. */
export function leasePageOf(
  leases: NativeLeases,
  query: QueryOf<'GET /leases'>,
  pageMax: number,
): LeaseList {
  const { name: namePrefix = '', cursor } = query
  const limit = pageSizeOf(query, pageMax)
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

/** A cursor contains the last lease of the previous page. */
function formatCursor({ name, id }: Pick<LeaseSummary, 'name' | 'id'>): string {
  return Buffer.from(`${id} ${name}`).toString('base64url')
}

const CURSOR = /^([1-9][0-9]{0,15}) (.*)$/s

function parseCursor(cursor: string, namePrefix: string): Pick<LeaseSummary, 'name' | 'id'> {
  const [, id = '', name = ''] = CURSOR.exec(Buffer.from(cursor, 'base64url').toString()) ?? []
  const place = { name, id: Number(id) }
  if (name.startsWith(namePrefix) && formatCursor(place) === cursor) return place
  throw foreignCursor()
}
