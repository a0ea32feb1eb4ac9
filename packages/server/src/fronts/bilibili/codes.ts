/**
 * The error codes of this protocol. They are in the body; the HTTP status is 200 unless the caller
 * lacks a right, or is at a limit.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'
import { codesByStatus } from '../shared/plain-status.ts'

export const OK = 0
/** Nothing has changed since the state that the client has. */
export const NOT_MODIFIED = -304
/** `message` names the parameter. */
export const BAD_REQUEST = -400
export const NOT_FOUND = -404
/** The node has a newer version, which is in `data`. */
export const CONFLICT = -409
export const SERVER_ERROR = -500

/** Clients register again only after -404. After other errors, they use another node. */
export const CODE_OF: Readonly<Record<ErrorCode, number>> = {
  ...codesByStatus((status) => {
    if ([401, 403, 405, 500, 503, 504].includes(status)) return -status
    if (status === 404 || status === 410) return NOT_FOUND
    if (status === 409 || status === 412) return CONFLICT
    return status === 413 || status === 429 ? -509 : BAD_REQUEST
  }),
  ambiguous_zone: BAD_REQUEST,
  not_ready: SERVER_ERROR,
  too_many_watchers: -503,
}
