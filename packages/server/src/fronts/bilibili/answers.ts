/**
 * The answers of this protocol: the code is in the body and in a header, and the HTTP status is 200
 * unless the caller lacks a right or has reached a limit. JSONP is supported.
 *
 * @module
 */

import { invalidArgument, type ErrorCode } from '@rollcall/protocol'
import type { Later } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { queryOf } from '../../http/form-field.ts'
import { sendPlain, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import { acceptsGzip, varyWith } from '../shared/answers/gzip.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import type { BufferedBody } from '../shared/answers/service-bodies.ts'
import { codesByStatus } from '../shared/plain-status.ts'

type Asked = Pick<PlainRequest, 'url' | 'headers'>

export const OK = 0
/** Nothing has changed since the state that the client has. */
export const NOT_MODIFIED = -304
/** A parameter is invalid, and `message` names it. */
export const BAD_REQUEST = -400
export const NOT_FOUND = -404
/** The node has a newer version, which is in `data`. */
export const CONFLICT = -409
export const SERVER_ERROR = -500

/**
 * The protocol's code for each error. Clients register again only after -404; after other errors,
 * they use another node.
 */
export const CODE_OF: Readonly<Record<ErrorCode, number>> = {
  ...codesByStatus((status) => {
    if ([401, 403, 405, 500, 503, 504].includes(status)) return -status
    if (status === 404 || status === 410) return NOT_FOUND
    if (status === 409 || status === 412) return CONFLICT
    return status === 413 || status === 429 ? -509 : BAD_REQUEST
  }),
  ambiguous_zone: BAD_REQUEST,
  not_ready: SERVER_ERROR,
  too_many_watchers: -503,
}

/** A JSONP answer is a script, so the callback must be a plain name. */
const CALLBACK = /^[A-Za-z_$][\w$]{0,63}(\.[A-Za-z_$][\w$]{0,63}){0,3}$/
const SCRIPT = {
  'content-type': 'application/javascript; charset=utf-8',
  'x-content-type-options': 'nosniff',
}

/** The headers of the successful answers that clients share. brpc gets another form of a fetch. */
export const OK_HEADERS = { ...headersOf(OK), vary: varyWith('user-agent') }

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
export function sharedAnswerOf(request: Asked, encoded: BufferedBody): Later<PlainAnswer> {
  if (callbackOf(request) === '') return encoded.answer(acceptsGzip(request))
  const script = answerOf(request, OK, encoded.json.toString())
  return { ...script, headers: { ...OK_HEADERS, ...script.headers } }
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
