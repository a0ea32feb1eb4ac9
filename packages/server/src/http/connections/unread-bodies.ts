/**
 * Handles requests that are answered before their body has arrived, usually because they are
 * rejected.
 *
 * The client always receives the answer. If the body is short, the node discards the rest and keeps
 * the connection. If it is long, the answer has `Connection: close`, so that the client stops
 * sending.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import type { Clock } from '@rollcall/runtime'
import { closeLingering } from './lingering-close.ts'
import { latestAnswer } from '../order/request-order.ts'

/** Up to about this size, reading the rest is cheaper than a new connection. */
const REST_MAX_BYTES = 256 * 1_024

/**
 * Changes how the connection closes, so that its last answer reaches a client that is still
 * sending.
 */
export function endAfterAnswer(socket: Socket, clock: Pick<Clock, 'after'>): void {
  // The HTTP server calls this after the last answer.
  socket.destroySoon = () => {
    if (latestAnswer(socket)?.req.complete === false) closeLingering(socket, clock)
    else Socket.prototype.destroySoon.call(socket)
  }
}

/** Prepares for an answer that is sent before the body has arrived. Call it before the request is handled. */
export function expectEarlyAnswer(request: IncomingMessage, response: ServerResponse): void {
  const bytes = bodyBytes(request)
  if (bytes === 0) return
  // A client that waits for `100 Continue` may omit the body after a refusal.
  if (bytes > REST_MAX_BYTES || request.headers.expect !== undefined) {
    const { shouldKeepAlive } = response
    response.shouldKeepAlive = false
    request.once('end', () => {
      response.shouldKeepAlive = shouldKeepAlive
    })
  }
  response.once('finish', () => {
    // A route that stopped reading leaves the request paused.
    if (!request.complete) request.resume()
  })
}

/** Returns the announced size of the body; infinite if it is unknown. */
export function bodyBytes({ headers }: IncomingMessage): number {
  if (headers['transfer-encoding'] !== undefined) return Number.POSITIVE_INFINITY
  return Number(headers['content-length'] ?? 0)
}

/** Answers `Expect: 100-continue` when a route starts to read the body. */
export function inviteBodyWhenRead(request: IncomingMessage, response: ServerResponse): void {
  const read = request._read.bind(request)
  request._read = (bytes) => {
    request._read = read
    if (!response.headersSent) response.writeContinue()
    read(bytes)
  }
}
