/**
 * The answers of this protocol: always HTTP 200, with the code in the body and in a header. JSONP is
 * supported.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { acceptsGzip, VARY } from '../shared/gzip.ts'
import type { Encoded } from '../shared/service-bodies.ts'
import { OK } from './codes.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

/** The answer is a script, so the callback must be only a name. */
const CALLBACK = /^[A-Za-z_$][\w$]{0,63}(\.[A-Za-z_$][\w$]{0,63}){0,3}$/

/** The envelope of all answers except `polls`. `data` is encoded JSON. */
export function envelope(code: number, data?: string): string {
  const rest = data === undefined ? '' : `,"data":${data}`
  return `{"code":${code},"message":"${code}","ttl":1${rest}}`
}

/** Sends a shared answer with the code `OK`. */
export function sendShared(
  request: FastifyRequest,
  reply: FastifyReply,
  answer: Encoded,
): FastifyReply {
  const callback = callbackOf(request)
  withCode(reply, OK)
  if (callback !== undefined) return sendCall(reply, callback, answer.json.toString())
  void reply.header('vary', VARY)
  const gzipped = acceptsGzip(request) ? answer.gzipped() : undefined
  if (!gzipped) return reply.send(answer.json)
  return reply.header('content-encoding', 'gzip').send(gzipped)
}

/** Sends JSON with `code` in the header. The body must already contain it. */
export function send(
  request: FastifyRequest,
  reply: FastifyReply,
  { code, json }: { readonly code: number; readonly json: string },
): FastifyReply {
  const callback = callbackOf(request)
  withCode(reply, code)
  return callback === undefined ? reply.send(json) : sendCall(reply, callback, json)
}

/** Sets the status and the headers of a JSON answer. */
export function withCode(reply: FastifyReply, code: number): FastifyReply {
  return reply.code(200).header('kratos-status-code', code).type(JSON_TYPE)
}

/** Throws `invalid_argument` for an invalid `callback`. */
export function checkCallback(request: FastifyRequest): void {
  const callback = callbackParameter(request)
  if (callback === '' || CALLBACK.test(callback)) return
  throw invalidArgument('callback must be the name of a function.', { field: 'callback' })
}

/** Returns the callback of the request, if it is valid. */
function callbackOf(request: FastifyRequest): string | undefined {
  const callback = callbackParameter(request)
  return CALLBACK.test(callback) ? callback : undefined
}

function callbackParameter({ url }: FastifyRequest): string {
  const queryAt = url.indexOf('?')
  if (queryAt < 0 || !url.includes('callback=', queryAt)) return ''
  return new URLSearchParams(url.slice(queryAt + 1)).get('callback') ?? ''
}

function sendCall(reply: FastifyReply, callback: string, json: string): FastifyReply {
  void reply.header('x-content-type-options', 'nosniff')
  return reply.type('application/javascript; charset=utf-8').send(`${callback}(${json})`)
}
