/**
 * Answers and errors in Consul's form. An error is a status and a line of text.
 *
 * @module
 */

import {
  invalidArgument,
  withShownNames,
  type ErrorCode,
  type RegistryError,
} from '@rollcall/protocol'
import type { FastifyReply } from 'fastify'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { INTERNAL, retryHeader } from '../../http/problem.ts'
import { isOverLimit } from '../../security/index.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { indexHeaders, JSON_HEADERS, JSON_TYPE } from './headers.ts'

const TEXT_HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'x-content-type-options': 'nosniff',
}

/** A hint that is appended to the error when a check may not call an address. */
const WITHOUT_CALLS =
  ' A TTL check needs no call; in Spring, set spring.cloud.consul.discovery.heartbeat.enabled.'

const KEY_ROUTES = /^\/v1\/(?:kv|txn)\b/
const SIZE_CODES = new Set<ErrorCode>(['limit_exceeded', 'uri_too_long'])
const VALUE_LIMITS = new Set<unknown>(['value bytes', 'request body bytes'])

/** The answer to most writes. */
export const DONE: PlainAnswer = { status: 200, headers: {}, isShared: true }
export const YES: PlainAnswer = { status: 200, headers: JSON_HEADERS, body: 'true', isShared: true }
export const NO: PlainAnswer = { status: 200, headers: JSON_HEADERS, body: 'false', isShared: true }

export function textAnswer(status: number, body: string): PlainAnswer {
  return { status, headers: TEXT_HEADERS, body }
}

export function jsonAnswer(value: unknown): PlainAnswer {
  return { status: 200, headers: JSON_HEADERS, body: JSON.stringify(value) }
}

/** Returns the answer to a read that can block. */
export function indexedAnswer(index: number, json: string | Buffer): PlainAnswer {
  return { status: 200, headers: { 'content-type': JSON_TYPE, ...indexHeaders(index) }, body: json }
}

/**
 * Returns the error for a Consul feature that Rollcall lacks. `wayOut` ends the message by saying
 * what to do instead.
 */
export function unsupported(feature: string, wayOut: string): RegistryError {
  return invalidArgument(`Rollcall does not support ${feature}; ${wayOut}.`, { feature })
}

/** Sends an error in Consul's format. An undefined `failure` means a bug. */
export function sendFailure(reply: FastifyReply, failure: RegistryError = INTERNAL): FastifyReply {
  const { status, headers, body } = tooLarge(failure, reply.request.url) ?? answerTo(failure)
  void reply.headers(retryHeader(failure))
  // Otherwise, refused queries would use up the connections that checks need.
  if (failure.code === 'too_many_watchers') void reply.header('connection', 'close')
  return reply.removeHeader('www-authenticate').code(status).headers(headers).send(body)
}

/**
 * Returns Consul's answer to a key request that exceeds a size limit, or undefined for other
 * errors. Clients match the text: OpenTofu splits its state after "too large", and Vault looks for
 * "Value exceeds" after a put and for "is too large" after a transaction. A principal that has
 * reached its own limit does not get this answer, since smaller parts would not help it.
 */
function tooLarge(failure: RegistryError, url: string): PlainAnswer | undefined {
  const { code, message, details } = failure
  if (!SIZE_CODES.has(code) || !KEY_ROUTES.test(url) || isOverLimit(failure)) return undefined
  const isValue = VALUE_LIMITS.has(details['what'])
  const start = isValue ? 'Value exceeds its limit, so the request' : 'The request or its answer'
  return textAnswer(413, `${start} is too large. ${message}`)
}

/**
 * Converts an error to an answer. Clients recognise a missing right by the status and by the first
 * words of the text.
 */
function answerTo({ code, message, details }: RegistryError): PlainAnswer {
  if (code === 'unauthenticated') {
    return textAnswer(403, 'Permission denied: send a valid token in the header "X-Consul-Token".')
  }
  const text = withShownNames(message) + ('check' in details ? WITHOUT_CALLS : '')
  return textAnswer(statusOf(code), code === 'forbidden' ? `Permission denied: ${text}` : text)
}

/**
 * Returns a status of at most 500. Consul clients retry after 500, but after 503 they give up and
 * lose their lock or leadership.
 */
function statusOf(code: ErrorCode): number {
  return Math.min(PLAIN_STATUS_OF[code], 500)
}
