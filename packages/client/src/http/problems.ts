/**
 * Converts error responses to errors and classifies them.
 *
 * @module
 */

import {
  ERROR_CODES,
  hasCode,
  isRefusalCode,
  isRegistryError,
  RegistryError,
  type ErrorCode,
  type ErrorDetails,
} from '@rollcall/protocol'
import { fieldOf } from '@rollcall/runtime'

/** An error response. */
export interface Refusal {
  readonly status: number
  /** The parsed body; undefined if it is not JSON. */
  readonly body: unknown
  readonly server: string
}

/** The errors that a node has sent, as opposed to those of the network or of a proxy. */
const sentByNodes = new WeakSet<Error>()

/**
 * Converts an error response. An unknown code, as from a newer server, becomes `internal` and is in
 * `details.code`. A response without a problem document comes from a proxy; it becomes
 * `unavailable` if the proxy could not reach a node, else `internal`.
 */
export function errorOf({ status, body, server }: Refusal): RegistryError {
  const code = fieldOf(body, 'code')
  if (typeof code !== 'string') return foreign(status, server)
  const detail = fieldOf(body, 'detail')
  const message = typeof detail === 'string' ? detail : `The registry answered ${status} ${code}.`
  const details = detailsOf(fieldOf(body, 'details'))
  const error = isErrorCode(code)
    ? new RegistryError(code, message, { details })
    : new RegistryError('internal', message, { details: { ...details, code, status } })
  sentByNodes.add(error)
  return error
}

/**
 * Returns whether at least one node answered the failed call, which proves that its address is
 * right.
 */
export function hasReachedNode(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(hasReachedNode)
  return isRegistryError(error) && (sentByNodes.has(error) || hasReachedNode(error.cause))
}

/**
 * Another server, or the same one later, may accept the request after these errors. It may already
 * have been applied; `callOnce` is for requests that must not be applied twice.
 */
const TRY_ELSEWHERE: ReadonlySet<ErrorCode> = new Set([
  'not_ready',
  'shutting_down',
  'unavailable',
  'too_many_watchers',
  'generation_changed',
  'outcome_unknown',
])

/** Returns whether to try the next server. */
export function worthAnotherServer(error: unknown): boolean {
  return isRegistryError(error) && TRY_ELSEWHERE.has(error.code) && !isDone(error)
}

/** Returns whether the write was applied, but its response is permanently lost. */
function isDone({ code, details }: RegistryError): boolean {
  return code === 'outcome_unknown' && details['revision'] !== undefined
}

/**
 * Transient failures. `revision_conflict` is included, because the calls in the SDK's retry loops
 * are safe to repeat after a conflict.
 */
const PASSING: ReadonlySet<ErrorCode> = new Set([
  ...TRY_ELSEWHERE,
  'internal',
  'rate_limited',
  'request_timeout',
  'revision_conflict',
  'quorum_lost',
  'engine_full',
])

/**
 * Returns whether a failure may be transient, so that a retry loop should wait and try again. If
 * not, the request is invalid or not permitted.
 *
 * Every retry loop of the SDK that can give up decides with this function. Renewals do not use it,
 * because they retry after every failure.
 */
export function mayPass(error: unknown): boolean {
  return isRegistryError(error) && (PASSING.has(error.code) || awaitsToken(error))
}

/** Returns whether a node has rejected a rotated token whose replacement may still arrive. */
export function awaitsToken(error: unknown): boolean {
  return hasCode(error, 'unauthenticated') && error.details['awaitsToken'] === true
}

/** Returns a copy of the error for which `awaitsToken` is true. */
export function awaitingToken({ code, message, details }: RegistryError): RegistryError {
  return new RegistryError(code, message, { details: { ...details, awaitsToken: true } })
}

/** Returns the `Retry-After` of an error about a limit of the principal, and 0 for other errors. */
export function retryAfterMs(error: unknown): number {
  return (isRegistryError(error) && Number(error.details['retryAfterMs'])) || 0
}

/** Returns whether a failed request may have been applied. */
export function mayBeDone({ code, details }: RegistryError): boolean {
  return code === 'outcome_unknown' || details['mayBeDone'] === true
}

/**
 * Returns whether an error denies access to this service. A node rejects a batch or a watch of
 * several services as a whole, and names only the first service that is denied.
 */
export function refusesService(
  error: unknown,
  { service, env }: { readonly service: string; readonly env?: string },
): boolean {
  if (!isRegistryError(error) || !isRefusalCode(error.code)) return false
  const { area, name, env: refused = env } = error.details
  return area === 'services' && name === service && refused === (env ?? refused)
}

function foreign(status: number, server: string): RegistryError {
  // A proxy may have given up on a node that still processes the request.
  const lost = status === 502 || status === 504
  const gone = lost || status === 503
  const message = `${server} answered ${status} without a problem document. Check that it is a registry.`
  return new RegistryError(gone ? 'unavailable' : 'internal', message, {
    details: { status, server, ...(lost && { mayBeDone: true }) },
  })
}

function isErrorCode(code: string): code is ErrorCode {
  return (ERROR_CODES as readonly string[]).includes(code)
}

function detailsOf(value: unknown): ErrorDetails {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as ErrorDetails)
    : {}
}
