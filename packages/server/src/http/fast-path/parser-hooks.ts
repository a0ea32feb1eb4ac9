/**
 * The undocumented internals of Node's HTTP server that the fast path uses, and a self-test that
 * shows whether the running Node.js version has them.
 *
 * @module
 */

import { createServer, type Server } from 'node:http'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'

/** The listeners with which the server reads a socket. */
export interface ParserHooks {
  readonly parse: (bytes: Buffer) => void
  readonly end: () => void
}

const REQUEST = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'

/** Removes the listeners for new connections from the server, and returns a function that calls them. */
export function detachParser(server: Server): (socket: Socket) => void {
  const listeners = server.listeners('connection')
  server.removeAllListeners('connection')
  return (socket) => {
    for (const listener of listeners) listener.call(server, socket)
  }
}

/**
 * Removes and returns the listeners that the server has just added to a socket. Adding the next
 * `data` listener stops the server's parser from reading directly from the operating system.
 */
export function takeHooks(socket: Socket): ParserHooks {
  const parse = socket.listeners('data').at(-1) as ParserHooks['parse']
  const end = socket.listeners('end').at(-1) as ParserHooks['end']
  socket.off('data', parse).off('end', end)
  return { parse, end }
}

/**
 * Whether the server has paused the socket because its answers pile up. The parser then accepts no
 * bytes.
 */
export function isParserFull(socket: Socket & { readonly _paused?: boolean }): boolean {
  return socket._paused === true
}

/**
 * Describes how the HTTP server of this Node.js version differs from what the functions above
 * expect. Returns undefined if it does not differ.
 */
export function findOtherInternals(): string | undefined {
  // This socket never finishes a write, like the socket of a client that reads nothing.
  const socket = new Duplex({ read() {}, write() {}, highWaterMark: 1 }) as Socket
  try {
    return tryHooks(socket)
  } catch (error) {
    return `it has thrown ${String(error)}`
  } finally {
    socket.destroy()
  }
}

function tryHooks(socket: Socket): string | undefined {
  let requests = 0
  const server = createServer((_request, response) => {
    requests += 1
    response.end()
  })
  const endListeners = socket.listenerCount('end')
  detachParser(server)(socket)
  if (socket.listenerCount('data') !== 1 || socket.listenerCount('end') !== endListeners + 1)
    return 'it has other listeners on a socket'
  if (!Object.hasOwn(socket, 'on')) return 'it does not notice other listeners on a socket'
  const { parse, end } = takeHooks(socket)
  parse(Buffer.from(REQUEST))
  if (requests !== 1 || isParserFull(socket)) return 'it does not take a request at once'
  parse(Buffer.from(REQUEST))
  if (!isParserFull(socket)) return 'it does not mark a socket whose answers pile up'
  end()
  return socket.writableEnded ? undefined : 'it does not end a socket after its client'
}
