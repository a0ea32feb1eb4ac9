/**
 * The answers of this protocol: HTTP 200, with the code in the body and in a header. JSONP is
 * supported.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Later } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { queryOf } from '../../http/form-field.ts'
import { sendPlain, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import { acceptsGzip, VARY } from '../shared/answers/gzip.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import type { Encoded } from '../shared/answers/service-bodies.ts'
import { OK } from './codes.ts'

type Asked = Pick<PlainRequest, 'url' | 'headers'>

/** The answer is a script, so the callback must be only a name. */
const CALLBACK = /^[A-Za-z_$][\w$]{0,63}(\.[A-Za-z_$][\w$]{0,63}){0,3}$/
const SCRIPT = {
  'content-type': 'application/javascript; charset=utf-8',
  'x-content-type-options': 'nosniff',
}

/** The headers of the successful answers that clients share. */
export const OK_HEADERS = { ...headersOf(OK), vary: VARY }

/** The envelope of all answers except `polls`. `data` is encoded JSON. */
export function envelope(code: number, data?: string): string {
  const rest = data === undefined ? '' : `,"data":${data}`
  return `{"code":${code},"message":"${code}","ttl":1${rest}}`
}

/** Returns the answer with `code` in the header. The JSON must already contain it. */
export function answerOf(request: Asked, code: number, json: string = envelope(code)): PlainAnswer {
  const callback = callbackOf(request)
  const headers = headersOf(code)
  if (!CALLBACK.test(callback)) return { status: 200, headers, body: json }
  return { status: 200, headers: { ...headers, ...SCRIPT }, body: `${callback}(${json})` }
}

/** Returns the answer with the code `OK` that all clients of this body share. */
export function sharedAnswerOf(request: Asked, encoded: Encoded): Later<PlainAnswer> {
  if (callbackOf(request) !== '') return answerOf(request, OK, encoded.json.toString())
  return encoded.answer(acceptsGzip(request))
}

export function send(reply: FastifyReply, code: number, json?: string): FastifyReply {
  return sendPlain(reply, answerOf(reply.request, code, json))
}

export function headersOf(code: number): PlainAnswer['headers'] {
  return { 'kratos-status-code': code, 'content-type': JSON_TYPE }
}

/** Throws `invalid_argument` for an invalid `callback`. */
export function checkCallback(request: Asked): void {
  const callback = callbackOf(request)
  if (callback === '' || CALLBACK.test(callback)) return
  throw invalidArgument('callback must be the name of a function.', { field: 'callback' })
}

function callbackOf({ url }: Asked): string {
  const query = queryOf(url)
  return query.includes('callback=') ? (new URLSearchParams(query).get('callback') ?? '') : ''
}
