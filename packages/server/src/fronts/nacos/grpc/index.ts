/**
 * The gRPC port of the Nacos front. `DESIGN.md` describes its layers.
 *
 * @module
 */

import { holderOf, inSlices, withoutRepeats, type MemoryShare } from '@rollcall/runtime'
import { CONNECTION_BYTES, ConnectionRoom } from '../../../http/connections/connection-room.ts'
import type { Use } from '../../../http/connections/idle-connections.ts'
import { listenFailure, type ListenAt } from '../../../http/connections/listener.ts'
import { CatchUp } from '../../../http/order/catch-up.ts'
import type { NodeParts } from '../../shared/front.ts'
import { configCalls } from '../config/calls.ts'
import { namingCalls } from '../naming/calls.ts'
import type { GrpcPart, GrpcPartOptions } from './calls.ts'
import type { OpenChannel, Peer } from './channel.ts'
import { ClientConnection, TICK_MS, type ConnectionOptions } from './connection.ts'
import { Dispatcher, type DispatcherOptions } from './dispatcher.ts'
import type { RemoteSocket } from './thread/remote-socket.ts'
import { RemoteTransport } from './thread/remote-transport.ts'
import { startThread, type StartThread } from './thread/start-thread.ts'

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
  /** Default: starts a worker thread, whose entry exists only in the built package. */
  readonly startThread?: StartThread
}

/** The share of `limits.connectionsMax` that this port may use. The rest is left for the HTTP port. */
const CONNECTIONS_SHARE = 0.75
const BACKLOG_MAX_BYTES = 256 * 1_024 * 1_024
/** The part of a connection's memory that is in the main thread. The transport has the rest. */
const MAIN_THREAD_BYTES = 3_000

export class NacosGrpc implements AsyncDisposable {
  readonly #options: NacosGrpcOptions
  readonly #transport: RemoteTransport
  readonly #shared: ConnectionOptions
  readonly #catchUp: CatchUp
  readonly #memory: MemoryShare
  /**
   * All sockets, including those that are still in their TLS handshake and have no connection yet.
   */
  readonly #sockets = new Map<RemoteSocket, ClientConnection | undefined>()
  readonly #connections = new Set<ClientConnection>()
  /** Limits this port to its share of the connections. */
  readonly #room: ConnectionRoom
  #cancelTick: (() => void) | undefined
  #isClosing = false

  constructor(given: NacosGrpcOptions) {
    const options = { ...given, log: withoutRepeats(given.log, given.clock) }
    const { node, limits, workingMemory, order, metrics, clock, log } = options
    this.#options = options
    this.#catchUp = new CatchUp(options)
    const transport = new RemoteTransport({
      startThread: options.startThread ?? startThread,
      catchUp: this.#catchUp,
      admit: (socket) => this.#admit(socket),
      serve: (socket, peer, openChannel) => this.#serve(socket, peer, openChannel),
      onBacklogChange: () => this.#fitBacklog(),
      clock,
      log,
    })
    this.#transport = transport
    const parts = options.createParts?.(options) ?? [namingCalls(options), configCalls(options)]
    const dispatcher = new Dispatcher(options, parts, transport.pace)
    let count = 0
    this.#shared = {
      answer: (connection, message) => dispatcher.answer(connection, message),
      isLeaving: () => options.readiness.probeReasons().length > 0,
      nextId: () => `${clock.wallMs()}_${node}_${(count += 1)}`,
      metrics,
      clock,
      log,
    }
    const max = Math.ceil(limits.connectionsMax * CONNECTIONS_SHARE)
    this.#room = new ConnectionRoom({ max, metrics, clock, log: given.log })
    this.#memory = workingMemory.shareOf('grpcBuffers')
    // The buffers need no `release`: slow connections notice a memory shortage at their next tick.
    this.#memory.add(holderOf(() => transport.bufferBytes))
    workingMemory.addThread(
      () => transport.bufferBytes + this.#room.heldBytes - this.#room.count * MAIN_THREAD_BYTES,
    )
    metrics.nacosConnections.collect(() => this.#connections.size)
    metrics.queuedRequests.collect(() => order.waiting + transport.pace.waiting)
  }

  /** Resolves when the port has been disposed. Rejects with `unavailable` if its thread fails. */
  get ended(): Promise<void> {
    return this.#transport.untilEnded()
  }

  /**
   * Starts listening and returns the port. Rejects with `unavailable` if the address cannot be
   * used.
   */
  async listen(at: ListenAt): Promise<number> {
    const { tls, limits } = this.#options
    const messageMaxBytes = limits.catalogBodyMaxBytes
    const { backlogMaxBytes = Math.max(BACKLOG_MAX_BYTES, messageMaxBytes * 4) } = this.#options
    tls?.files.onChange(() => {
      this.#transport.send({ kind: 'certificates', files: tls.files.current })
    })
    const settings = { at, tls: tls?.files.current, messageMaxBytes, backlogMaxBytes }
    const port = await this.#transport.listen(settings).catch((error: unknown) => {
      throw listenFailure(error, at, '--nacos-grpc')
    })
    this.#catchUp.listens()
    return port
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
    this.#cancelTick?.()
    await this.#transport.stop()
  }

  #closePort(): void {
    this.#isClosing = true
    this.#transport.send({ kind: 'unlisten' })
  }

  #admit(socket: RemoteSocket): boolean {
    const { room, tls } = this.#options
    // The instances and subscriptions of a client live as long as its connection.
    const useOf = (): Use => (this.#sockets.get(socket)?.isSetUp === true ? 'busy' : 'opening')
    const bytes = CONNECTION_BYTES.grpc + (tls ? CONNECTION_BYTES.furtherWithTls : 0)
    if (!this.#room.admit(socket, useOf, bytes) || !room.admit(socket, useOf, bytes)) return false
    this.#sockets.set(socket, undefined)
    socket.on('close', () => this.#sockets.delete(socket))
    return true
  }

  #serve(socket: RemoteSocket, peer: Peer, openChannel: OpenChannel): void {
    const connection = new ClientConnection(peer, openChannel, this.#shared)
    if (this.#isClosing) return connection.cutOff()
    this.#connections.add(connection)
    this.#sockets.set(socket, connection)
    connection.onClose(() => this.#connections.delete(connection))
    if (!this.#cancelTick) this.#tickSoon()
  }

  /**
   * Frees caches for the bytes that the transport has taken, and tells it how many it may hold. The
   * transport cannot ask the budget for each frame.
   */
  #fitBacklog(): void {
    if (this.#transport.bufferBytes > 0) this.#memory.makeRoom(0)
    const bytes = this.#options.workingMemory.capacityOf('grpcBuffers')
    this.#transport.send({ kind: 'capacity', bytes })
  }

  /**
   * Schedules the next tick. One timer serves all connections, and stops when the last one closes.
   */
  #tickSoon(): void {
    const { clock, detectsSilence = true } = this.#options
    this.#fitBacklog()
    const tick = async (): Promise<void> => {
      if (detectsSilence) this.#transport.send({ kind: 'tick' })
      await inSlices(clock, this.#connections, (connection) => connection.tick(detectsSilence))
      this.#cancelTick = undefined
      if (this.#connections.size > 0) this.#tickSoon()
    }
    this.#cancelTick = clock.after(TICK_MS, () => void tick(), 'background')
  }
}
