/**
 * Error answers of the protocols that have a format of their own.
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
  /** Undefined for a bug. */
  readonly failure: RegistryError | undefined
  /**
   * Defined if the caller lacks a right, or is at a limit. A protocol that otherwise always answers
   * with 200 must send this status, since clients that ignore the body would take it for a success.
   */
  readonly refusal: { readonly status: number; readonly message: string } | undefined
}

/**
 * Answers every error of the routes that follow, also `not_ready`, with `answer`, which has the format
 * of the protocol. Requests that `admission.ts` rejects do not reach it.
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

/** A reserved name is `forbidden` too, but for every principal. */
function refusalIn({ code, message, details }: RegistryError): FailedRequest['refusal'] {
  const isRefused = code === 'unauthenticated' || 'principal' in details
  return isRefused ? { status: STATUS_OF[code], message: withShownNames(message) } : undefined
}

/** Rejects the requests to the routes that follow while the node is not ready. */
export function mustBeReady(api: FastifyInstance, readiness: Readiness): void {
  api.addHook('onRequest', (_request, _reply, done) => {
    readiness.check()
    done()
  })
}
