/**
 * A TCP proxy that simulates network faults between two processes.
 *
 * A cut behaves like an unplugged cable: connections stay open, but no data arrives. The data
 * arrives after the repair, as TCP would send it again.
 *
 * @module
 */

import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { TcpLane, type Cable } from './tcp-lane.ts'

/** Forwards a port to another. Disposing closes the port and all its connections. */
export class TcpProxy implements Cable, AsyncDisposable {
  /** The target as `HOST:PORT`. Without one, every connection is closed. */
  target: string | undefined
  /** The delay in each direction. */
  delayMs = 0
  /** The bandwidth of each connection in each direction. */
  bytesPerSecond: number = Number.POSITIVE_INFINITY
  /** Whether it is cut. */
  isCut = false
  /** Drops all answers, although the target handles the requests. */
  isMute = false
  /** How many of the next answers to drop, together with their connections. */
  losing = 0
  lost = 0
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  readonly #lanes = new Set<TcpLane>()
  /** Connections that were opened during a cut. */
  readonly #waiting: Socket[] = []

  private constructor(server: Server, target: string | undefined) {
    this.#server = server
    this.target = target
    server.on('connection', (socket) => {
      this.#take(socket)
    })
  }

  /** Listens on a free port of loopback. `target` need not be reachable yet. */
  static async open(target?: string): Promise<TcpProxy> {
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true })
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    return new TcpProxy(server, target)
  }

  /** Its own address, as `HOST:PORT`. */
  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  get url(): string {
    return `http://${this.address}`
  }

  /** The number of open connections. */
  get connections(): number {
    return this.#lanes.size / 2
  }

  /** Stops all data in both directions, including the ends of connections. */
  cut(): void {
    this.isCut = true
    for (const lane of this.#lanes) lane.look()
  }

  /** Forwards the held data and everything after it. */
  mend(): void {
    this.isCut = false
    for (const lane of this.#lanes) lane.look()
    for (const socket of this.#waiting.splice(0)) this.#take(socket)
  }

  /** Closes all connections, but accepts new ones, whose answers it forwards. */
  breakAll(): void {
    this.isMute = false
    for (const socket of this.#sockets) socket.resetAndDestroy()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }

  #take(socket: Socket): void {
    this.#keep(socket)
    if (socket.destroyed) return
    if (this.isCut) this.#waiting.push(socket)
    else if (this.target === undefined) socket.destroy()
    else this.#lead(socket, this.target)
  }

  #lead(client: Socket, target: string): void {
    const { hostname, port } = new URL(`tcp://${target}`)
    const server = connect({
      host: hostname,
      port: Number(port),
      allowHalfOpen: true,
      noDelay: true,
    })
    this.#keep(server)
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      const drops = () => from === server && this.#dropsAnswer(client)
      const lane = new TcpLane(this, { from, to, drops }, () => this.#lanes.delete(lane))
      this.#lanes.add(lane)
    }
  }

  #dropsAnswer(client: Socket): boolean {
    if (this.isMute || client.destroyed) return true
    if (this.losing === 0) return false
    this.losing -= 1
    this.lost += 1
    client.destroy()
    return true
  }

  #keep(socket: Socket): void {
    if (this.#sockets.has(socket)) return
    this.#sockets.add(socket)
    // A connection without `end` still emits `close`.
    socket.on('error', () => {})
    socket.once('close', () => {
      this.#sockets.delete(socket)
    })
  }
}
