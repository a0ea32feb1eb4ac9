/**
 * Answers and errors in the formats of the Nacos HTTP API. Version 1 sends a bare value or a line
 * of text; versions 2 and 3 send a result object with a code.
 *
 * @module
 */

import { withShownNames, type RegistryError } from '@rollcall/protocol'
import type { FastifyReply } from 'fastify'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { INTERNAL, retryHeader, STATUS_OF } from '../../http/problem.ts'
import { jsonAnswer } from '../shared/json-type.ts'
import { kindOf } from './error-codes.ts'
import { isNotOffered } from './refusals.ts'

export const TEXT_HEADERS: PlainAnswer['headers'] = { 'content-type': 'text/plain; charset=utf-8' }

export const NOT_CACHED: PlainAnswer['headers'] = {
  'cache-control': 'no-cache,no-store',
  pragma: 'no-cache',
  expires: new Date(0).toUTCString(),
}

const WITH_RESULTS = /^\/nacos\/v[23]\//
const HINTS: readonly (readonly [string, string])[] = [
  [
    'send the header "Authorization: Bearer <token>"',
    'set any username, and the token as password',
  ],
  ['The token in the header "Authorization"', 'The password'],
]

/** Returns the message of an error, reworded for Nacos clients. */
export function sentenceOf({ message }: RegistryError): string {
  return HINTS.reduce((text, hint) => text.replace(...hint), withShownNames(message))
}

export function sendNacosError(
  reply: FastifyReply,
  failure: RegistryError = INTERNAL,
): FastifyReply {
  const status = statusOf(failure)
  const data = sentenceOf(failure)
  void reply.code(status).headers(retryHeader(failure)).removeHeader('www-authenticate')
  if (!WITH_RESULTS.test(reply.request.url)) {
    return reply.headers(TEXT_HEADERS).header('x-content-type-options', 'nosniff').send(data)
  }
  const { status: ownStatus = status, ...kind } = kindOf(failure, status, reply.request)
  return reply.code(ownStatus).send({ ...kind, data })
}

/**
 * Returns the HTTP status of an error. Nacos clients log in again after 403, and do not handle 401.
 */
function statusOf(failure: RegistryError): number {
  if (isNotOffered(failure)) return 501
  return failure.code === 'unauthenticated' ? 403 : STATUS_OF[failure.code]
}

export function textAnswer(text: string): PlainAnswer {
  return { status: 200, headers: TEXT_HEADERS, body: text }
}

export function resultAnswer(data: unknown): PlainAnswer {
  return jsonAnswer({ code: 0, message: 'success', data })
}

/** Marks an answer that many requests get. */
export function shared(answer: PlainAnswer): PlainAnswer {
  return { ...answer, isShared: true }
}
