/**
 * Sorts the TLS connections on the port into those of nodes and those of clients, by their first
 * TLS record. This only selects the certificate and the CAs for the handshake, and authenticates
 * nothing.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock } from '@rollcall/runtime'
import { NODE_PROTOCOL } from '../../security/index.ts'
import { ClientConnections, type ClientTls } from './client-connections.ts'
import { NodeConnections, type NodeConnectionsOptions } from './node-connections.ts'

export interface TlsConnectionsOptions extends Omit<NodeConnectionsOptions, 'handshakeWithinMs'> {
  /** Undefined: only nodes use TLS. */
  readonly tls?: ClientTls | undefined
  /** The limit for the whole handshake. Default: 15 s. */
  readonly handshakeWithinMs?: number
  readonly clock: Pick<Clock, 'after' | 'wallMs' | 'monotonicMs'>
}

/** The functions that receive each connection after its handshake. */
export type Serve = Readonly<Record<'node' | 'client', (socket: Socket) => void>>

/** The type of the first record of a TLS connection; no HTTP request starts with this byte. */
const HANDSHAKE = 0x16
export const HANDSHAKE_WITHIN_MS = 15_000
/** The type, the version, and two bytes for the length of the content. */
const RECORD_HEAD_BYTES = 5
const RECORD_MAX_BYTES = RECORD_HEAD_BYTES + 16_384

export function startsTls(bytes: Buffer): boolean {
  return bytes[0] === HANDSHAKE
}

export class TlsConnections {
  readonly #clock: Pick<Clock, 'after'>
  readonly #withinMs: number
  readonly #nodes: NodeConnections
  readonly #clients: ClientConnections | undefined
  readonly #open = new Set<Socket>()

  constructor(options: TlsConnectionsOptions, serve: Serve) {
    const { tls, handshakeWithinMs = HANDSHAKE_WITHIN_MS, clock } = options
    this.#clock = clock
    this.#withinMs = handshakeWithinMs
    this.#nodes = new NodeConnections({ ...options, handshakeWithinMs }, serve.node)
    this.#clients =
      tls && new ClientConnections({ ...options, ...tls, handshakeWithinMs }, serve.client)
  }

  /** Takes over a paused connection that starts with TLS. */
  accept(socket: Socket): void {
    const clients = this.#clients
    this.#open.add(socket)
    socket.once('close', () => this.#open.delete(socket))
    socket.on('error', () => socket.destroy())
    // If the other end closes the connection, the handshake must end.
    socket.allowHalfOpen = false
    // Without TLS for clients, the server for nodes gets every connection. That includes nodes of
    // release 0.2.0, which do not name their protocol.
    if (!clients) this.#nodes.accept(socket)
    else {
      this.#peekRecord(socket, (record) => {
        if (record.includes(NODE_PROTOCOL)) this.#nodes.accept(socket)
        else clients.accept(socket)
      })
    }
  }

  /** Closes all connections immediately. */
  cutOff(): void {
    for (const socket of this.#open) socket.destroy()
  }

  /** Waits for the whole first record, and leaves it in the paused connection. */
  #peekRecord(socket: Socket, take: (record: Buffer) => void): void {
    const cancel = this.#clock.after(this.#withinMs, () => socket.destroy())
    let bytes = Buffer.alloc(0)
    const onData = (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk])
      if (bytes.length < RECORD_HEAD_BYTES) return
      const length = RECORD_HEAD_BYTES + bytes.readUInt16BE(3)
      if (bytes.length < length && length <= RECORD_MAX_BYTES) return
      cancel()
      socket.off('data', onData).off('close', cancel).pause().unshift(bytes)
      take(bytes)
    }
    socket.on('data', onData).once('close', cancel).resume()
  }
}
