/**
 * DNS over TCP: each message is preceded by its length, and a connection carries any number of
 * queries. While a response waits for a lookup, later responses may overtake it, as RFC 7766
 * allows.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { pause, type Clock } from '@rollcall/runtime'
import type { Responder } from './responder.ts'

export const CONNECTIONS_MAX = 256
/**
 * The idle timeout. Only a complete query restarts it, so a client cannot hold a connection open by
 * sending single bytes.
 */
export const IDLE_MS = 10_000
const QUERY_MAX_BYTES = 4_096
/** The most queries that one connection is served in one turn of the event loop. */
const BATCH = 32

export class TcpConnections {
  readonly #responder: Responder
  readonly #clock: Clock
  /** The open connections, ordered by the time of their last query. */
  readonly #open = new Set<Socket>()

  constructor(responder: Responder, clock: Clock) {
    this.#responder = responder
    this.#clock = clock
  }

  /**
   * Serves a new connection. At the limit, first closes the connection that has been idle longest.
   */
  accept(socket: Socket): void {
    const [idlest] = this.#open
    if (idlest && this.#open.size >= CONNECTIONS_MAX) {
      this.#open.delete(idlest)
      idlest.destroy()
    }
    this.#open.add(socket)
    // An error is followed by `close`.
    socket.on('error', () => {})
    void this.#serve(socket)
  }

  closeAll(): void {
    for (const socket of this.#open) socket.destroy()
  }

  async #serve(socket: Socket): Promise<void> {
    const source = socket.remoteAddress ?? ''
    const close = (): void => void socket.destroy()
    let cancel = this.#clock.after(IDLE_MS, close)
    socket.once('close', () => {
      cancel()
      this.#open.delete(socket)
    })
    const late = new Set<Promise<unknown>>()
    let count = 0
    try {
      for await (const message of messagesOf(socket)) {
        const response = this.#responder.respond(message, source, 'tcp')
        if (!response || !this.#open.delete(socket)) break
        this.#open.add(socket)
        cancel()
        cancel = this.#clock.after(IDLE_MS, close)
        if (response instanceof Promise) {
          const sent: Promise<unknown> = response
            .then((later) => written(socket, later))
            .then(() => late.delete(sent))
          late.add(sent)
        }
        // The next query waits, so that a client that does not read cannot fill the memory.
        if (!(response instanceof Promise)) await written(socket, response)
        else if (socket.writableNeedDrain) await Promise.all(late)
        count += 1
        if (count % BATCH === 0) await pause(this.#clock, 0)
      }
      await Promise.all(late)
    } catch {
      // The connection was reset or closed. `respond` does not throw.
    }
    close()
  }
}

/** Yields the messages of a connection. Stops at a message that is too long to be a query. */
async function* messagesOf(socket: Socket): AsyncIterable<Buffer> {
  let rest: Buffer = Buffer.alloc(0)
  // A client may end its side before its last response is ready.
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    rest = rest.length > 0 ? Buffer.concat([rest, chunk]) : chunk
    while (rest.length >= 2) {
      const length = rest.readUInt16BE(0)
      if (length > QUERY_MAX_BYTES) return
      if (rest.length < 2 + length) break
      yield rest.subarray(2, 2 + length)
      rest = rest.subarray(2 + length)
    }
  }
}

function written(socket: Socket, response: Buffer): Promise<unknown> {
  const length = Buffer.from([response.length >> 8, response.length & 0xff])
  return new Promise((resolve) => socket.write(Buffer.concat([length, response]), resolve))
}
