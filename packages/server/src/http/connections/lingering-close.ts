/**
 * Closes a connection while the client may still be sending.
 *
 * Closing with unread bytes resets the connection, and a reset discards what the client has not read
 * yet: it sees "Broken pipe" instead of the answer. So the node closes its own direction first, and
 * continues to read for a while (RFC 9112 §9.6).
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock } from '@rollcall/runtime'

/** Many clients send the whole upload before they read; these limits let most of them finish. */
const LINGER_MAX_MS = 30_000
const LINGER_MAX_BYTES = 1_024 * 1_024 * 1_024
/** A client that is silent for this long either does not read or already has the answer. */
const SILENCE_MAX_MS = 5_000

const lingering = new WeakSet<Socket>()

/** Whether the connection has sent its last answer and drops everything that still arrives. */
export function isLingering(socket: Socket): boolean {
  return lingering.has(socket)
}

/** Sends the pending output and `lastWords`. Closes when the client has closed, or at a limit. */
export function closeLingering(
  socket: Socket,
  clock: Pick<Clock, 'after'>,
  lastWords: string = '',
): void {
  if (lingering.has(socket) || socket.destroyed) return
  lingering.add(socket)
  const cut = () => {
    socket.destroy()
  }
  let bytes = 0
  const drop = (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes > LINGER_MAX_BYTES) cut()
  }
  const cancel = clock.after(LINGER_MAX_MS, cut)
  socket.setTimeout(SILENCE_MAX_MS, cut)
  const takeOver = () => {
    // Detach the parser, which would otherwise handle the requests that follow the rejected
    // request.
    socket.removeAllListeners('data')
    socket.on('data', drop)
  }
  // The HTTP server resumes a paused connection only while its own listener is attached.
  if (socket.isPaused()) socket.once('resume', takeOver).resume()
  else takeOver()
  socket.once('close', cancel).end(lastWords)
}
