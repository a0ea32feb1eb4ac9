/**
 * The envelope of this protocol: `{httpstatus, data, msg}`, with the same status in HTTP.
 *
 * @module
 */

import { Readable } from 'node:stream'
import type { FastifyReply } from 'fastify'
import { INTERNAL, RETRY_AFTER_S } from '../../http/problem.ts'
import type { Failed } from '../shared/answer-failures.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { messageOf } from './words.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

const OK = 200
const SUCCESS = 'success'
/** Small pieces are joined to chunks of this many characters. */
const CHUNK = 16_384

type Pieces = Iterable<string> | AsyncIterable<string>

/** Answers a read. */
export function sendData(reply: FastifyReply, data: unknown): FastifyReply {
  return send(reply, { status: OK, data, message: '' })
}

/** Answers a read with pieces of encoded JSON. */
export function sendPieces(reply: FastifyReply, pieces: Pieces): FastifyReply {
  return reply
    .code(OK)
    .type(JSON_TYPE)
    .send(Readable.from(enveloped(pieces)))
}

/** Answers a successful write. */
export function sendDone(reply: FastifyReply, made?: { readonly id: string }): FastifyReply {
  if (!made) return send(reply, { status: OK, data: null, message: SUCCESS })
  // The original's documentation has the id in the message; its code does not return it.
  return send(reply, { status: OK, data: made.id, message: made.id })
}

/** Answers a failure. */
export function fail(reply: FastifyReply, { failure = INTERNAL, request }: Failed): FastifyReply {
  const retryAfterS = RETRY_AFTER_S[failure.code]
  if (retryAfterS !== undefined) void reply.header('retry-after', retryAfterS)
  const message = messageOf(failure, request.operations.catalog.namespaces)
  return send(reply, { status: PLAIN_STATUS_OF[failure.code], data: null, message })
}

interface Envelope {
  readonly status: number
  readonly data: unknown
  readonly message: string
}

function send(reply: FastifyReply, { status, data, message }: Envelope): FastifyReply {
  const body = JSON.stringify({ httpstatus: status, data, msg: message })
  return reply.code(status).type(JSON_TYPE).send(body)
}

async function* enveloped(pieces: Pieces): AsyncIterable<string> {
  let chunk = `{"httpstatus":${OK},"data":`
  for await (const piece of pieces) {
    chunk += piece
    if (chunk.length < CHUNK) continue
    yield chunk
    chunk = ''
  }
  yield `${chunk},"msg":""}`
}
