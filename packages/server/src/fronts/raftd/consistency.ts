/**
 * The consistency levels of this protocol.
 *
 * @module
 */

import { queryOf } from '../../http/form-field.ts'
import type { ReadQuery } from '../../operations/index.ts'

const STALE: ReadQuery = { consistency: 'view' }
const FRESH: ReadQuery = { consistency: 'linearizable' }

/**
 * `level=stale` reads the view of this node, also during a partition. `consistent`, `default` and
 * every other value include all writes that were answered before. The original's leader guarantees
 * the same for both, as long as there is no other leader.
 */
export function consistencyOf(url: string): ReadQuery {
  const query = queryOf(url)
  if (query === '') return FRESH
  const level = new URLSearchParams(query).get('level') ?? ''
  return level.trim().toLowerCase() === 'stale' ? STALE : FRESH
}
