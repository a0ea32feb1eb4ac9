/**
 * The consistency levels of this protocol.
 *
 * @module
 */

import type { ReadQuery } from '../../operations/index.ts'

const STALE: ReadQuery = { consistency: 'view' }
const FRESH: ReadQuery = { consistency: 'linearizable' }

/**
 * `level=stale` reads the view of this node, also during a partition. `consistent`, `default` and
 * every other value include all writes that were answered before. The original's leader guarantees
 * the same for both, as long as there is no other leader.
 */
export function consistencyOf(url: string): ReadQuery {
  const queryAt = url.indexOf('?')
  if (queryAt < 0) return FRESH
  const level = new URLSearchParams(url.slice(queryAt + 1)).get('level') ?? ''
  return level.trim().toLowerCase() === 'stale' ? STALE : FRESH
}
