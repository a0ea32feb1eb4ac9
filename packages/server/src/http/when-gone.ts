/**
 * Detects that a client has disconnected while its answer waits.
 *
 * The `close` event of the answer is not enough: of several pipelined requests, only the first
 * answer is attached to the connection, and the others do not notice its end.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { getOrAdd } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'

/** The callbacks of each connection, which share one listener. */
const waiting = new WeakMap<Socket, Set<() => void>>()

/** Calls back once when the answer is complete or its client has disconnected. Returns a cancel function. */
export function whenGone(
  { socket }: IncomingMessage,
  response: ServerResponse,
  then: () => void,
): () => void {
  const waiters = waitersOf(socket)
  const stop = () => {
    waiters.delete(gone)
    response.off('close', gone)
  }
  const gone = () => {
    stop()
    then()
  }
  waiters.add(gone)
  response.once('close', gone)
  return stop
}

/**
 * Returns a flag that long-running work can poll. `aborted` is set if the client disconnects before
 * the flag is disposed.
 */
export function endingOf({
  request,
  raw,
}: FastifyReply): { readonly aborted: boolean } & Disposable {
  const stop = whenGone(request.raw, raw, () => (ending.aborted = true))
  const ending = { aborted: false, [Symbol.dispose]: stop }
  return ending
}

function waitersOf(socket: Socket): Set<() => void> {
  return getOrAdd(waiting, socket, () => {
    const all = new Set<() => void>()
    socket.once('close', () => {
      for (const gone of all) gone()
    })
    return all
  })
}
