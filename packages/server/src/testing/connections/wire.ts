/**
 * A plain TCP connection, for requests that an HTTP client cannot send.
 *
 * @module
 */

import { connect } from 'node:net'
import { once } from 'node:events'

export interface Wire extends AsyncDisposable {
  send(bytes: string | Uint8Array): void
  /** Closes this direction after everything was sent. */
  end(): void
  /** Stops reading, so that the server cannot send more than the system holds. */
  pause(): void
  resume(): void
  /** The received text. */
  text(): string
  /** Resolves when the server has closed the connection. */
  readonly ended: Promise<unknown>
}

export interface DialOptions {
  /** True to keep sending after the server has closed its direction. */
  readonly allowHalfOpen?: boolean
  /** An address of loopback, for a client on another machine. */
  readonly localAddress?: string
}

/** Connects to a port of loopback. */
export async function dial(port: number, options: DialOptions = {}): Promise<Wire> {
  const socket = connect({ port, host: '127.0.0.1', ...options })
  let received = ''
  socket.on('data', (bytes) => {
    received += bytes.toString()
  })
  // The server may abort a rejected request while the client still sends.
  socket.on('error', () => {})
  const ended = new Promise((resolve) => {
    socket.once('close', resolve)
  })
  await once(socket, 'connect')
  return {
    ended,
    send: (bytes) => socket.write(bytes),
    end: () => socket.end(),
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    text: () => received,
    async [Symbol.asyncDispose]() {
      socket.destroy()
      await ended
    },
  }
}
