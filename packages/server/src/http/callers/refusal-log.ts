/**
 * Logs why the node refused a client, or failed to answer it.
 *
 * @module
 */

import type { ErrorCode, RegistryError } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { FastifyRequest } from 'fastify'
import { expectedFailure } from '../foreign-errors.ts'
import { requesterOf, type RequestOrigin } from './requester.ts'

/**
 * The errors that are logged, because they show a misconfigured client or a limit that is too low.
 * Other errors are part of normal operation, such as a missing key, or the node logs their cause
 * elsewhere.
 */
const LOGGED: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'unauthenticated',
  'forbidden',
  'superseded',
  'limit_exceeded',
  'too_many_watchers',
  'rate_limited',
  'invalid_argument',
  'invalid_json',
  'unsupported_media_type',
  'uri_too_long',
  'headers_too_large',
  'ambiguous_zone',
])

/** Logs the reason of a refusal. `log` should count repetitions, since clients may retry forever. */
export function logRefusal(
  log: Logger,
  request: RequestOrigin,
  { code, message: reason }: RegistryError,
): void {
  if (LOGGED.has(code)) log.warn({ code, reason, ...requesterOf(request) }, 'refused a request')
}

/** Logs a refusal or a bug. */
export function logFailure(log: Logger, request: FastifyRequest, error: unknown): void {
  const { raw, method, routeOptions } = request
  // The client has disconnected.
  if (error === raw.errored) return
  const refused = expectedFailure(error, request)
  if (refused) logRefusal(log, raw, refused)
  else log.error({ err: error, method, route: routeOptions.url }, 'a request failed; this is a bug')
}
