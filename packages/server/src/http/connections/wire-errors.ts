/**
 * Answers to connections without a valid request: invalid data, headers that are too long, clients
 * that are too slow. The parser provides only the socket, so the answer is written as text.
 *
 * @module
 */

import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import { HEADERS, type RegistryError } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import { closeLingering, isLingering } from './lingering-close.ts'
import { isUploadingLong } from '../long-requests.ts'
import { PROBLEM_TYPE, problemOf, refusal } from '../problem.ts'
import { logRefusal } from '../callers/refusal-log.ts'
import { latestAnswer } from '../order/request-order.ts'
import { whenGone } from '../when-gone.ts'

/** Answers a connection error of the HTTP server, and closes the connection. */
export type AnswerWireError = (error: NodeJS.ErrnoException, socket: Socket) => void

export interface WireErrorsOptions {
  /** The id of this node. */
  readonly node: string
  readonly clock: Pick<Clock, 'after'>
  readonly log: Logger
}

const TOO_LARGE = refusal(
  'headers_too_large',
  'The request line and headers exceed 128 KiB; send a shorter URL or fewer headers.',
)
const TOO_SLOW = refusal(
  'request_timeout',
  'The request did not arrive completely in time; retry it.',
)
const GARBAGE = refusal('invalid_argument', 'This is not an HTTP/1.1 request.')

const TIMEOUT = 'ERR_HTTP_REQUEST_TIMEOUT'
/** How long an upload may pause once it has exceeded the time limit of other requests. */
const UPLOAD_SILENCE_MAX_MS = 30_000

/** The error of an upload that has paused for too long. */
export const UPLOAD_STUCK = Object.assign(new Error('the upload stalled'), { code: 'ETIMEDOUT' })

export function answerWireErrors({ node, clock, log }: WireErrorsOptions): AnswerWireError {
  const ending = new WeakSet<Socket>()
  return (error, socket) => {
    // Drop everything that arrives after the last answer.
    if (isLingering(socket) || ending.has(socket)) return
    if (error.code === TIMEOUT && isUploadingLong(socket)) {
      socket.setTimeout(UPLOAD_SILENCE_MAX_MS)
      return
    }
    if (error.code === 'ECONNRESET' || !socket.writable) {
      socket.destroy()
      return
    }
    const latest = latestAnswer(socket)
    const isRefused = latest !== undefined && !latest.req.complete && latest.headersSent
    const refused = refusalOf(error)
    if (!isRefused) logRefusal(log, { socket, headers: {} }, refused)
    const end = () => {
      closeLingering(socket, clock, isRefused ? '' : answerText(node, refused))
    }
    if (latest?.req.complete === true && !latest.writableFinished) {
      // Answer the previous requests first.
      ending.add(socket)
      whenGone(latest.req, latest, end)
    } else end()
  }
}

function refusalOf({ code }: NodeJS.ErrnoException): RegistryError {
  if (code === 'HPE_HEADER_OVERFLOW') return TOO_LARGE
  return code === TIMEOUT || code === UPLOAD_STUCK.code ? TOO_SLOW : GARBAGE
}

/** Returns a complete HTTP response for an error, with `Connection: close`. */
export function answerText(node: string, refused: RegistryError): string {
  const problem = problemOf(refused)
  const body = JSON.stringify(problem)
  return [
    `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}`,
    `${HEADERS.node}: ${node}`,
    `Content-Type: ${PROBLEM_TYPE}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Connection: close',
    '',
    body,
  ].join('\r\n')
}
