/**
 * HTTP statuses for protocols whose clients know only a few statuses. Each error gets the closest
 * status that those clients handle.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'
import { STATUS_OF } from '../../http/problem.ts'

export const PLAIN_STATUS_OF: Readonly<Record<ErrorCode, number>> = {
  ...STATUS_OF,
  not_acceptable: 400,
  unsupported_media_type: 400,
  ambiguous_zone: 400,
  schema_violation: 400,
  lease_lost: 404,
  compacted: 500,
  outcome_unknown: 500,
  too_many_watchers: 503,
  rate_limited: 503,
}

/**
 * Builds the table of error codes for a protocol whose codes can be derived from the HTTP statuses
 * of the native API.
 */
export function codesByStatus(codeOf: (status: number) => number): Record<ErrorCode, number> {
  const entries = Object.entries(STATUS_OF).map(([code, status]) => [code, codeOf(status)])
  return Object.fromEntries(entries) as Record<ErrorCode, number>
}
