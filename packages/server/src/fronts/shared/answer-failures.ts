/**
 * Error answers of the protocols that have a format of their own.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { expectedFailure } from '../../http/foreign-errors.ts'
import type { Readiness } from '../../http/readiness.ts'

/** A request that failed. */
export interface Failed {
  readonly request: FastifyRequest
  /** Undefined for a bug. */
  readonly failure: RegistryError | undefined
}

export interface AnswerFailuresOptions {
  readonly readiness: Readiness
  /** Sends the error in the format of the protocol. */
  readonly answer: (reply: FastifyReply, failed: Failed) => FastifyReply
}

/**
 * Answers every error of the routes that follow with `answer`, also `not_ready`. Requests that
 * `admission.ts` rejects do not reach it.
 */
export function answerFailures(
  api: FastifyInstance,
  { readiness, answer }: AnswerFailuresOptions,
): void {
  api.addHook('onRequest', (_request, _reply, done) => {
    readiness.check()
    done()
  })
  api.setErrorHandler((error, request, reply) => {
    return answer(reply, { request, failure: expectedFailure(error, request) })
  })
}
