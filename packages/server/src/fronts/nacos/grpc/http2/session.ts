/**
 * Starts and ends the `node:http2` session on a socket, and detects which side has ended it.
 *
 * @module
 */

import { performServerHandshake, type ServerHttp2Session, type ServerOptions } from 'node:http2'
import type { Socket } from 'node:net'
import { pause, systemClock } from '@rollcall/runtime'
import type { ChannelEnds } from '../channel.ts'
import { NO_RESET_LIMIT } from './stream-resets.ts'

export const STREAMS_MAX = 256
const WINDOW_BYTES = 1_024 * 1_024
const OPTIONS: ServerOptions = {
  settings: {
    maxConcurrentStreams: STREAMS_MAX,
    initialWindowSize: WINDOW_BYTES,
    maxHeaderListSize: 65_535,
  },
  // In MB. Above this limit, Node.js refuses even the health checks of a client that is reading a
  // large list. The channel has its own limits.
  maxSessionMemory: 65_535,
  ...NO_RESET_LIMIT,
}
/** Node.js needs three turns of the event loop to write the end of a stream, and TLS adds some. */
const LAST_TURNS = 8
const NGHTTP2_BAD_CLIENT_MAGIC = -903
const NOT_HTTP2 =
  'the client does not speak gRPC; give it the HTTP port, and the same choice of TLS'

/**
 * Starts a session directly on the socket. A `node:http2` server would refuse TLS connections
 * without ALPN, which proxies make.
 */
export function openSession(socket: Socket, receiver: ChannelEnds): ServerHttp2Session {
  const session = performServerHandshake(socket, OPTIONS)
  session.setLocalWindowSize(WINDOW_BYTES)
  socket.on('end', () => {
    // A session that has failed reports its error when the socket has closed.
    if (session.destroyed) socket.destroy()
    else receiver.lost()
  })
  let isLeaving = false
  session.on('goaway', () => (isLeaving = true))
  // The node itself closes a socket when the client's certificate expires, and to make room for
  // other connections.
  session.on('close', () => (isLeaving ? receiver.lost() : receiver.cutOff()))
  session.on('error', ({ code, errno, message }: NodeJS.ErrnoException) => {
    if (errno === NGHTTP2_BAD_CLIENT_MAGIC) receiver.ended(NOT_HTTP2)
    else if (!isFault(code)) receiver.lost()
    else receiver.ended(`the client has broken a rule of HTTP/2 (${message})`)
  })
  return session
}

/**
 * Whether an error is an HTTP/2 violation by the client. The other errors come from the socket, or
 * from a client that leaves with an error code.
 */
function isFault(code: string | undefined): boolean {
  return code?.startsWith('ERR_HTTP2_') === true && code !== 'ERR_HTTP2_SESSION_ERROR'
}

/** Ends the session, after sending whatever the socket accepts without waiting. */
export async function endSession(session: ServerHttp2Session, socket: Socket): Promise<void> {
  for (let turn = 0; turn < LAST_TURNS && !socket.destroyed; turn += 1) await pause(systemClock, 0)
  session.destroy()
  socket.destroy()
}
