/**
 * Error handling for renewals. A client registers again only after `…_not_found`, so an error about
 * a malformed request must not hide that the client's instance or lease is gone.
 *
 * @module
 */

import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { expectedFailure } from '../../http/foreign-errors.ts'

const OF_FORM: ReadonlySet<ErrorCode> = new Set([
  'invalid_argument',
  'invalid_json',
  'limit_exceeded',
  'not_acceptable',
  'unsupported_media_type',
])
const GONE: ReadonlySet<ErrorCode> = new Set(['instance_not_found', 'lease_not_found'])

/** Throws if the instance or lease of the request is gone, or if the request identifies none. */
type LookUp = (request: FastifyRequest) => unknown

/**
 * Handles the errors of a renewal route. If the request is malformed and its instance or lease is
 * also gone, the error is replaced with `…_not_found`.
 */
export function goneFirst(
  lookUp: LookUp,
): (thrown: unknown, request: FastifyRequest, reply: FastifyReply) => void {
  return (thrown, request, reply) => {
    // An error that is sent here reaches the enclosing error handler.
    void goneOr(thrown, request, lookUp).then((first) => reply.send(first))
  }
}

async function goneOr(error: unknown, request: FastifyRequest, lookUp: LookUp): Promise<unknown> {
  const failure = expectedFailure(error, request)
  if (!failure || !OF_FORM.has(failure.code)) return error
  try {
    await lookUp(request)
    return error
  } catch (found) {
    return found instanceof RegistryError && GONE.has(found.code) ? found : error
  }
}
