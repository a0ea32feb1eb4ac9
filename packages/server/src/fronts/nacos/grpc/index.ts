/**
 * The gRPC port of the Nacos front. `DESIGN.md` describes its layers.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { holderOf, inSlices, withoutRepeats } from '@rollcall/runtime'
import { ClientConnections } from '../../../http/connections/client-connections.ts'
import { CONNECTION_BYTES, ConnectionRoom } from '../../../http/connections/connection-room.ts'
import type { Use } from '../../../http/connections/idle-connections.ts'
import { BACKLOG, listenFailure, type ListenAt } from '../../../http/connections/listener.ts'
import { plainOf } from '../../../http/connections/plain-socket.ts'
import { HANDSHAKE_WITHIN_MS, startsTls } from '../../../http/connections/tls-connections.ts'
import { CatchUp } from '../../../http/order/catch-up.ts'
import type { NodeParts } from '../../shared/front.ts'
import { configCalls } from '../config/calls.ts'
import { namingCalls } from '../naming/calls.ts'
import type { GrpcPart, GrpcPartOptions } from './calls.ts'
import { ClientConnection, TICK_MS, type ConnectionOptions } from './connection.ts'
import { Dispatcher, type DispatcherOptions } from './dispatcher.ts'
import type { Backlog } from './http2/backlog.ts'
import { Http2Channel } from './http2/http2-channel.ts'

export interface NacosGrpcOptions extends DispatcherOptions, Pick<NodeParts, 'workingMemory'> {
  /** The id of this node. */
  readonly node: string
  /**
   * Limits the connections of the HTTP and gRPC ports together, since both use the process's file
   * descriptors.
   */
  readonly room: ConnectionRoom
  /** The time since this process was last paused. */
  readonly sinceStallMs: () => number
  /** Creates the parts that handle calls. Default: naming and configuration. */
  readonly createParts?: ((options: GrpcPartOptions) => GrpcPart[]) | undefined
  /**
   * Whether silent clients are disconnected. Default: true. A fake clock would run ahead of the
   * answers on real sockets.
   */
  readonly detectsSilence?: boolean
  /** Limits unanswered requests and unread answers, in all connections together. */
  readonly backlogMaxBytes?: number
}

/** The share of `limits.connectionsMax` that this port may use. The rest is left for the HTTP port. */
const CONNECTIONS_SHARE = 0.75
const BACKLOG_MAX_BYTES = 256 * 1_024 * 1_024

export class NacosGrpc implements AsyncDisposable {
  readonly #options: NacosGrpcOptions
  readonly #server: Server
  readonly #shared: ConnectionOptions
  readonly #secure: ClientConnections | undefined
  /**
   * All sockets, including those that are still in their TLS handshake and have no connection yet.
   */
  readonly #sockets = new Map<Socket, ClientConnection | undefined>()
  readonly #connections = new Set<ClientConnection>()
  /** Limits this port to its share of the connections. */
  readonly #room: ConnectionRoom
  #cancelTick: (() => void) | undefined
  #closed: Promise<unknown> | undefined

  constructor(given: NacosGrpcOptions) {
    const options = { ...given, log: withoutRepeats(given.log, given.clock) }
    const { node, tls, limits, metrics, clock, log } = options
    this.#options = options
    const parts = options.createParts?.(options) ?? [namingCalls(options), configCalls(options)]
    const dispatcher = new Dispatcher(options, parts)
    const messageMaxBytes = limits.catalogBodyMaxBytes
    const maxBytes = options.backlogMaxBytes ?? Math.max(BACKLOG_MAX_BYTES, messageMaxBytes * 4)
    const memory = options.workingMemory.shareOf('grpcBuffers')
    const backlog: Backlog = { maxBytes, memory, bytes: 0 }
    // The backlog needs no `release`: slow connections notice a memory shortage at their next tick.
    memory.add(holderOf(() => backlog.bytes))
    const ofChannels = { messageMaxBytes, backlog, clock }
    let count = 0
    this.#shared = {
      openChannel: (socket, receiver) => new Http2Channel(socket, receiver, ofChannels),
      answer: (connection, message) => dispatcher.answer(connection, message),
      isLeaving: () => options.readiness.probeReasons().length > 0,
      nextId: () => `${clock.wallMs()}_${node}_${(count += 1)}`,
      metrics,
      clock,
      log,
    }
    const catchUp = new CatchUp(options)
    const handshake = { handshakeWithinMs: HANDSHAKE_WITHIN_MS, protocols: ['h2'], catchUp }
    this.#secure =
      tls &&
      new ClientConnections({ ...options, ...tls, ...handshake }, (socket) => this.#serve(socket))
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket))
    this.#server.on('listening', () => catchUp.listens())
    const max = Math.ceil(limits.connectionsMax * CONNECTIONS_SHARE)
    this.#room = new ConnectionRoom({ max, metrics, clock, log: given.log })
    metrics.nacosConnections.collect(() => this.#connections.size)
  }

  /**
   * Starts listening and returns the port. Rejects with `unavailable` if the address cannot be
   * used.
   */
  async listen(at: ListenAt): Promise<number> {
    await once(this.#server.listen({ ...at, backlog: BACKLOG }), 'listening').catch(
      (error: unknown) => {
        throw listenFailure(error, at, '--nacos-grpc')
      },
    )
    this.#server.on('error', ({ message: reason }) => {
      this.#options.log.warn({ reason }, 'refused a connection')
    })
    return (this.#server.address() as AddressInfo).port
  }

  /**
   * Closes the port. Each connection is closed once its calls are answered, or after a second at
   * most.
   */
  async sendAway(): Promise<void> {
    this.#closePort()
    const ends = [...this.#connections].map(
      (connection) => new Promise((resolve) => connection.onClose(resolve)),
    )
    for (const connection of this.#connections) connection.dismiss()
    await Promise.all(ends)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closePort()
    for (const connection of this.#connections) connection.cutOff()
    for (const [socket, connection] of this.#sockets) if (!connection) socket.destroy()
    this.#cancelTick?.()
    await this.#closed
  }

  #closePort(): void {
    this.#closed ??= new Promise((resolve) => this.#server.close(resolve))
  }

  #accept(socket: Socket): void {
    const { room, order, clock } = this.#options
    const secure = this.#secure
    order.accepted()
    // The instances and subscriptions of a client live as long as its connection.
    const useOf = (): Use => (this.#sockets.get(socket)?.isSetUp === true ? 'busy' : 'opening')
    const bytes = CONNECTION_BYTES.grpc + (secure ? CONNECTION_BYTES.furtherWithTls : 0)
    if (!this.#room.admit(socket, useOf, bytes) || !room.admit(socket, useOf, bytes)) return
    this.#sockets.set(socket, undefined)
    socket.on('close', () => this.#sockets.delete(socket))
    if (!secure) return this.#serve(socket)
    const destroy = (): void => void socket.destroy()
    const cancel = clock.after(HANDSHAKE_WITHIN_MS, destroy)
    socket.on('error', destroy).once('close', cancel)
    socket.once('data', (first: Buffer) => {
      cancel()
      socket.off('close', cancel).pause().unshift(first)
      if (startsTls(first)) secure.accept(socket)
      else this.#serve(socket)
    })
  }

  #serve(socket: Socket): void {
    if (this.#closed) return void socket.destroy()
    const connection = new ClientConnection(socket, this.#shared)
    this.#connections.add(connection)
    if (this.#sockets.has(plainOf(socket))) this.#sockets.set(plainOf(socket), connection)
    connection.onClose(() => this.#connections.delete(connection))
    if (!this.#cancelTick) this.#tickSoon()
  }

  /**
   * Schedules the next tick. One timer serves all connections, and stops when the last one closes.
   */
  #tickSoon(): void {
    const { clock, detectsSilence = true } = this.#options
    const tick = async (): Promise<void> => {
      await inSlices(clock, this.#connections, (connection) => connection.tick(detectsSilence))
      this.#cancelTick = undefined
      if (this.#connections.size > 0) this.#tickSoon()
    }
    this.#cancelTick = clock.after(TICK_MS, () => void tick(), 'background')
  }
}
