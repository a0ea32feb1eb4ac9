/**
 * The envelope of this protocol: `{httpstatus, data, msg}`, where `httpstatus` equals the HTTP
 * status. Error messages use the names and phrases of the original server.
 *
 * @module
 */

import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { INTERNAL, retryHeader } from '../../http/problem.ts'
import type { FailedRequest } from '../shared/answer-failures.ts'
import { joinInSlices, streamOf } from '../shared/answers/long-text.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { nsOf, type Tree } from './ns.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

/** The details that contain catalog paths. */
const PATHS = ['path', 'ns', 'parent'] as const

const OK = 200

/** Answers a read. */
export function sendData(reply: FastifyReply, data: unknown): FastifyReply {
  return send(reply, { httpstatus: OK, data, msg: '' })
}

/** Answers a read with a stream of pieces of encoded JSON. */
export function sendPieces(
  reply: FastifyReply,
  clock: Clock,
  pieces: Iterable<string>,
): FastifyReply {
  return reply
    .code(OK)
    .type(JSON_TYPE)
    .send(streamOf(clock, enveloped(pieces)))
}

/** Like `sendPieces`, for an answer that may be compressed. */
export async function sendJoined(
  reply: FastifyReply,
  clock: Clock,
  pieces: Iterable<string>,
): Promise<FastifyReply> {
  const body = await joinInSlices(clock, enveloped(pieces))
  return reply.code(OK).type(JSON_TYPE).send(body)
}

/** Answers a successful write. */
export function sendDone(reply: FastifyReply, made?: { readonly id: string }): FastifyReply {
  if (!made) return send(reply, { httpstatus: OK, data: null, msg: 'success' })
  // The original's documentation has the id in the message; its code does not return it.
  return send(reply, { httpstatus: OK, data: made.id, msg: made.id })
}

/** Answers a failure. */
export function fail(
  reply: FastifyReply,
  { failure = INTERNAL, request }: FailedRequest,
): FastifyReply {
  void reply.headers(retryHeader(failure))
  const msg = lodastackMessageOf(failure, request.operations.catalog.namespaces)
  return send(reply, { httpstatus: PLAIN_STATUS_OF[failure.code], data: null, msg })
}

function send(
  reply: FastifyReply,
  envelope: { httpstatus: number; data: unknown; msg: string },
): FastifyReply {
  return reply.code(envelope.httpstatus).type(JSON_TYPE).send(JSON.stringify(envelope))
}

function* enveloped(pieces: Iterable<string>): Iterable<string> {
  yield `{"httpstatus":${OK},"data":`
  yield* pieces
  yield ',"msg":""}'
}

/** Returns the message of an error, with the namespaces in the notation of this protocol. */
function lodastackMessageOf({ message, details }: RegistryError, tree: Tree): string {
  let text = message
  for (const name of PATHS) {
    const path = details[name]
    if (typeof path === 'string') text = text.replaceAll(`"${path}"`, `"${nsOf(path, tree)}"`)
  }
  return text
}

/**
 * Returns a handler for `catch` that prefixes errors of these codes with the original's message, on
 * which people or programs may rely.
 */
export function saying(
  words: Readonly<Partial<Record<ErrorCode, string>>>,
): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RegistryError)) throw error
    const { code, message, details } = error
    const phrase = words[code]
    if (phrase === undefined) throw error
    throw new RegistryError(code, `${phrase}: ${message}`, { details, cause: error })
  }
}
