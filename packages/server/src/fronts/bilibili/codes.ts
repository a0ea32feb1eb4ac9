/**
 * The error codes of this protocol. They are in the body; the HTTP status is 200 unless the caller
 * lacks a right, or is at a limit.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'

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
  invalid_argument: BAD_REQUEST,
  invalid_json: BAD_REQUEST,
  invalid_backup: BAD_REQUEST,
  not_acceptable: BAD_REQUEST,
  request_timeout: BAD_REQUEST,
  unsupported_media_type: BAD_REQUEST,
  uri_too_long: BAD_REQUEST,
  headers_too_large: BAD_REQUEST,
  ambiguous_zone: BAD_REQUEST,
  schema_violation: BAD_REQUEST,
  unauthenticated: -401,
  forbidden: -403,
  service_not_found: NOT_FOUND,
  instance_not_found: NOT_FOUND,
  key_not_found: NOT_FOUND,
  namespace_not_found: NOT_FOUND,
  resource_not_found: NOT_FOUND,
  lease_not_found: NOT_FOUND,
  session_not_found: NOT_FOUND,
  group_not_found: NOT_FOUND,
  member_not_found: NOT_FOUND,
  route_not_found: NOT_FOUND,
  method_not_allowed: -405,
  superseded: CONFLICT,
  revision_conflict: CONFLICT,
  already_exists: CONFLICT,
  invalid_parent: CONFLICT,
  would_cycle: CONFLICT,
  not_empty: CONFLICT,
  idempotency_conflict: CONFLICT,
  lock_held: CONFLICT,
  not_holder: CONFLICT,
  catalog_not_shared: CONFLICT,
  not_a_cluster: CONFLICT,
  join_in_progress: CONFLICT,
  not_in_sync: CONFLICT,
  last_voter: CONFLICT,
  restore_in_progress: CONFLICT,
  precondition_failed: CONFLICT,
  lease_lost: NOT_FOUND,
  compacted: NOT_FOUND,
  internal: SERVER_ERROR,
  not_ready: SERVER_ERROR,
  too_many_watchers: -503,
  shutting_down: -503,
  unavailable: -503,
  quorum_lost: -503,
  engine_full: -503,
  generation_changed: -503,
  outcome_unknown: -504,
  limit_exceeded: -509,
  rate_limited: -509,
}
