/**
 * The error codes of this protocol. They are in the body; the HTTP status is 200 unless the caller
 * lacks a right, or is at a limit.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'
import { codesByStatus } from '../shared/plain-status.ts'

export const OK = 200
export const SERVER_ERROR = 500

/** Clients register again after 404. */
export const CODE_OF: Readonly<Record<ErrorCode, number>> = {
  ...codesByStatus((status) => {
    if (status === 404 || status === 410) return 404
    if (status === 409 || status === 412) return 409
    return status === 429 || status >= 500 ? SERVER_ERROR : 400
  }),
  ambiguous_zone: 400,
}
