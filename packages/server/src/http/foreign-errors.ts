/**
 * Translates errors of the HTTP framework to errors of this registry.
 *
 * @module
 */

import { RegistryError, limitExceeded, type ErrorCode } from '@rollcall/protocol'
import type { FastifyError, FastifyRequest } from 'fastify'
import { refusal } from './problem.ts'

const CODES: Readonly<Record<string, [ErrorCode, string]>> = {
  FST_ERR_ROUTE_MISSING_CONTENT_TYPE: [
    'unsupported_media_type',
    'The request needs a "Content-Type" header.',
  ],
  FST_ERR_CTP_INVALID_JSON_BODY: ['invalid_json', 'The body is not JSON.'],
  FST_ERR_CTP_EMPTY_JSON_BODY: ['invalid_json', 'The body is empty.'],
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: [
    'invalid_argument',
    'The length of the body differs from its Content-Length.',
  ],
  FST_ERR_BAD_URL: ['invalid_argument', 'The path is not percent-encoded correctly.'],
  FST_ERR_MAX_PARAM_LENGTH: ['uri_too_long', 'A part of the path is longer than 2,048 characters.'],
}

/** No client receives this error; it only marks the failure as expected. */
const CUT_OFF = refusal('invalid_argument', 'The connection closed before the body was complete.')

/** Returns the expected failure behind a thrown error; undefined for a bug. */
export function expectedFailure(
  error: unknown,
  request: FastifyRequest,
): RegistryError | undefined {
  if (error instanceof RegistryError) return error
  if (error === request.raw.errored) return CUT_OFF
  if (!isFastifyError(error)) return undefined
  if (error.code === 'FST_ERR_CTP_BODY_TOO_LARGE') return tooLarge(request)
  const known = CODES[error.code]
  return known ? refusal(known[0], known[1]) : undefined
}

function tooLarge(request: FastifyRequest): RegistryError {
  const limit = request.routeOptions.bodyLimit
  const announced = Number(request.headers['content-length'])
  return limitExceeded(
    'request body bytes',
    limit,
    Number.isInteger(announced) ? announced : limit + 1,
  )
}

function isFastifyError(error: unknown): error is FastifyError {
  return error instanceof Error && 'code' in error && typeof error.code === 'string'
}
