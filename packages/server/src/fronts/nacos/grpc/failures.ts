/**
 * Failures as the clients of Nacos understand them.
 *
 * A failed call gets an answer of its own type: only then does Java's client log in again after
 * 403, and show the message. For an `ErrorResponse`, clients repeat the call and then check their
 * connection; with 301, they change to another node at once.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import { STATUS_OF } from '../../../http/problem.ts'
import { sentenceOf } from '../errors.ts'
import { notOffered } from '../refusals.ts'
import type { MessageFields } from './calls.ts'
import { encodeAnswer } from './messages.ts'

const [NOT_SET_UP, UNKNOWN_TYPE] = [301, 302]
/** Others are 400 or 500. A client takes 300 and 404 for a missing configuration, and drops its copy. */
const CODE_OF_STATUS: Readonly<Record<number, number>> = { 401: 403, 403: 403, 429: 503 }

/** The types of the answers to requests that Rollcall does not serve, and what these belong to. */
const NOT_OFFERED: Readonly<Record<string, readonly [answer: string, part: 'fuzzy' | 'locks']>> = {
  NamingFuzzyWatchRequest: ['NamingFuzzyWatchResponse', 'fuzzy'],
  ConfigFuzzyWatchRequest: ['ConfigFuzzyWatchResponse', 'fuzzy'],
  LockOperationRequest: ['LockOperationResponse', 'locks'],
}
const OF_AI = /Mcp|Agent|Prompt|Skill/
const TYPE = /^\w{1,64}$/

export const NOT_SET_UP_ANSWER = switchNode(
  'This connection has no stream; send a ConnectionSetupRequest first.',
)

/** Makes the client connect anew, and repeat its call there. */
export function switchNode(message: string): Buffer {
  return failure('ErrorResponse', { errorCode: NOT_SET_UP, message })
}

export function encodeFailure(answer: string, error: RegistryError): Buffer {
  const status = STATUS_OF[error.code]
  const errorCode = CODE_OF_STATUS[status] ?? (status < 500 ? 400 : 500)
  return failure(answer, { errorCode, message: sentenceOf(error) })
}

/** The answer to a type of request that no part offers. */
export function refuseType(type: string): Buffer {
  const ofAi = OF_AI.test(type) ? 'ai' : undefined
  const known = Object.hasOwn(NOT_OFFERED, type) ? NOT_OFFERED[type] : undefined
  const [answer = 'ErrorResponse', part = ofAi] = known ?? []
  const name = TYPE.test(type) ? type : 'this type of request'
  const message = part ? notOffered(part).message : `Rollcall does not offer ${name}.`
  return failure(answer, { errorCode: UNKNOWN_TYPE, message })
}

function failure(type: string, fields: MessageFields): Buffer {
  return encodeAnswer(type, { resultCode: 500, success: false, ...fields }).bytes
}
