/**
 * Error handling for the protocols that have their own error format.
 *
 * @module
 */

import { withShownNames, type RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { expectedFailure } from '../../http/foreign-errors.ts'
import { CHALLENGE, retryHeader, STATUS_OF } from '../../http/problem.ts'
import type { Readiness } from '../../http/readiness.ts'
import { isOverLimit } from '../../security/index.ts'

/** A request that failed. */
export interface FailedRequest {
  readonly request: FastifyRequest
  /** The expected error. Undefined if the request failed because of a bug. */
  readonly failure: RegistryError | undefined
  /**
   * Defined if the caller lacks a right or has reached a limit. Even a protocol that otherwise
   * always answers with 200 must send this status, since clients that ignore the body would take a
   * 200 for a success.
   */
  readonly refusal: { readonly status: number; readonly message: string } | undefined
}

/**
 * Answers every error of the routes that are added after this call, including `not_ready`, by
 * calling `answer`, which writes the protocol's error format. Requests that `admission.ts` rejects
 * do not reach `answer`.
 */
export function answerFailures(
  api: FastifyInstance,
  readiness: Readiness,
  answer: (reply: FastifyReply, failed: FailedRequest) => FastifyReply,
): void {
  mustBeReady(api, readiness)
  api.setErrorHandler((error, request, reply) => {
    const failure = expectedFailure(error, request)
    if (failure?.code === 'unauthenticated') void reply.header('www-authenticate', CHALLENGE)
    if (failure && isOverLimit(failure)) void reply.headers(retryHeader(failure))
    return answer(reply, { request, failure, refusal: failure && refusalIn(failure) })
  })
}

/**
 * Recognises errors about the caller by their details. The code is not enough: using a reserved
 * name is `forbidden` too, but that applies to every principal.
 */
function refusalIn({ code, message, details }: RegistryError): FailedRequest['refusal'] {
  const isRefused = code === 'unauthenticated' || 'principal' in details
  return isRefused ? { status: STATUS_OF[code], message: withShownNames(message) } : undefined
}

/** Rejects requests while the node is not ready. Applies to the routes added after this call. */
export function mustBeReady(api: FastifyInstance, readiness: Readiness): void {
  api.addHook('onRequest', (_request, _reply, done) => {
    readiness.check()
    done()
  })
}
