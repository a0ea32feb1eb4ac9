/**
 * Errors of the native API: problem documents (RFC 9457) with the code of the registry.
 *
 * @module
 */

import {
  capitalized,
  RegistryError,
  type ErrorCode,
  type ErrorDetails,
  type Problem,
} from '@rollcall/protocol'

/** The status of each code on the native API; other protocols have their own. */
export const STATUS_OF: Readonly<Record<ErrorCode, number>> = {
  invalid_argument: 400,
  invalid_json: 400,
  invalid_backup: 400,
  unauthenticated: 401,
  forbidden: 403,
  service_not_found: 404,
  instance_not_found: 404,
  key_not_found: 404,
  namespace_not_found: 404,
  resource_not_found: 404,
  lease_not_found: 404,
  session_not_found: 404,
  group_not_found: 404,
  member_not_found: 404,
  route_not_found: 404,
  method_not_allowed: 405,
  not_acceptable: 406,
  request_timeout: 408,
  superseded: 409,
  ambiguous_zone: 409,
  revision_conflict: 409,
  already_exists: 409,
  invalid_parent: 409,
  would_cycle: 409,
  not_empty: 409,
  idempotency_conflict: 409,
  lock_held: 409,
  not_holder: 409,
  catalog_not_shared: 409,
  not_a_cluster: 409,
  join_in_progress: 409,
  not_in_sync: 409,
  last_voter: 409,
  restore_in_progress: 409,
  lease_lost: 410,
  compacted: 410,
  precondition_failed: 412,
  limit_exceeded: 413,
  uri_too_long: 414,
  unsupported_media_type: 415,
  schema_violation: 422,
  store_failed: 424,
  too_many_watchers: 429,
  rate_limited: 429,
  headers_too_large: 431,
  internal: 500,
  not_ready: 503,
  shutting_down: 503,
  unavailable: 503,
  quorum_lost: 503,
  engine_full: 503,
  generation_changed: 503,
  outcome_unknown: 504,
}

/** Seconds after which the client may retry, for the codes where a retry helps. */
export const RETRY_AFTER_S: Partial<Record<ErrorCode, number>> = {
  too_many_watchers: 5,
  rate_limited: 1,
  not_ready: 1,
  shutting_down: 1,
  unavailable: 1,
  quorum_lost: 1,
  engine_full: 60,
  generation_changed: 1,
}

/**
 * Returns the header `Retry-After` if a retry helps. A time in the error's details takes precedence
 * over the default for its code.
 */
export function retryHeader({ code, details }: RegistryError): { 'retry-after'?: number } {
  const { retryAfterMs } = details
  const seconds = typeof retryAfterMs === 'number' ? retryAfterMs / 1_000 : RETRY_AFTER_S[code]
  return seconds === undefined ? {} : { 'retry-after': seconds }
}

export const PROBLEM_TYPE = 'application/problem+json'

/** Converts an expected failure to a problem document. */
export function problemOf({ code, message, details }: RegistryError): Problem {
  return {
    type: `urn:rollcall:error:${code}`,
    code,
    title: capitalized(code.replaceAll('_', ' ')),
    status: STATUS_OF[code],
    detail: message,
    details: { ...details },
  }
}

/** The error that a client receives for a bug. It reveals no details of the bug. */
export const INTERNAL = new RegistryError(
  'internal',
  'The node failed to answer because of a bug; see its log for details.',
)

/** The `WWW-Authenticate` header for a request without a valid token. */
export const CHALLENGE = 'Bearer realm="rollcall"'

/** Creates an expected failure with optional details. */
export function refusal(
  code: ErrorCode,
  message: string,
  details: ErrorDetails = {},
): RegistryError {
  return new RegistryError(code, message, { details })
}
