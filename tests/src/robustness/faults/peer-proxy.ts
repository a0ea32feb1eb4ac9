/**
 * A proxy for the peer connections of an etcd member. It identifies the peer by the headers of the
 * first request, so that each peer can be isolated separately.
 *
 * @module
 */

import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { freePort, TcpProxy } from '@rollcall/runtime/testing'

/** etcd's peers send their id in every HTTP request. All requests of a connection have the same. */
const SENDER = /\r\nx-server-from: ([0-9a-f]+)\r\n/i

export class PeerProxy implements AsyncDisposable {
  readonly #server: Server
  readonly #port: number
  readonly #target: string
  readonly #sockets = new Set<Socket>()
  readonly #cables = new Map<string, Promise<TcpProxy>>()
  readonly #cutFrom = new Set<string>()
  #bandwidthOf: (peerId: string) => number = () => Number.POSITIVE_INFINITY
  #isShut = false

  private constructor(port: number, target: string) {
    const server = createServer({ noDelay: true })
    this.#server = server
    this.#port = port
    this.#target = target
    server.on('connection', (socket) => {
      this.#take(socket)
    })
  }

  /** Opens a proxy for `HOST:PORT`. */
  static async before(target: string): Promise<PeerProxy> {
    const proxy = new PeerProxy(await freePort(), target)
    await proxy.listen()
    return proxy
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`
  }

  /** Takes its port, unless it has it. */
  async listen(): Promise<void> {
    if (!this.#server.listening)
      await once(this.#server.listen(this.#port, '127.0.0.1'), 'listening')
  }

  /** Frees its port, and keeps the open connections. */
  unlisten(): void {
    if (this.#server.listening) this.#server.close()
  }

  /** Isolates this member from a peer, on the connections that the peer opened. */
  async cut(peerId: string): Promise<void> {
    this.#cutFrom.add(peerId)
    await this.#look(peerId)
  }

  async mend(peerId: string): Promise<void> {
    this.#cutFrom.delete(peerId)
    await this.#look(peerId)
  }

  /** Limits the bytes per second on the connections that peers open, including future peers. */
  async throttle(bandwidthOf: (peerId: string) => number): Promise<void> {
    this.#bandwidthOf = bandwidthOf
    for (const peerId of this.#cables.keys()) await this.#look(peerId)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isShut = true
    this.unlisten()
    for (const socket of this.#sockets) socket.destroy()
    for (const cable of this.#cables.values()) await (await cable)[Symbol.asyncDispose]()
  }

  async #look(peerId: string): Promise<void> {
    const cable = await this.#cableOf(peerId)
    cable.bytesPerSecond = this.#bandwidthOf(peerId)
    if (this.#cutFrom.has(peerId)) cable.cut()
    else cable.mend()
  }

  #cableOf(peerId: string): Promise<TcpProxy> {
    const known = this.#cables.get(peerId) ?? TcpProxy.open(this.#target)
    this.#cables.set(peerId, known)
    return known
  }

  #take(socket: Socket): void {
    this.#keep(socket)
    let head = ''
    const listen = (chunk: Buffer) => {
      head += chunk.toString('latin1')
      const [, sender] = SENDER.exec(head) ?? []
      const isWhole = head.includes('\r\n\r\n')
      if (sender === undefined && !isWhole) return
      socket.off('data', listen)
      socket.pause()
      // Connections without an id, such as probes, use a separate proxy that is never cut.
      void this.#lead(socket, { sender: sender ?? '', head: Buffer.from(head, 'latin1') })
    }
    socket.on('data', listen)
  }

  async #lead(socket: Socket, { sender, head }: { sender: string; head: Buffer }): Promise<void> {
    const cable = await this.#cableOf(sender)
    if (this.#isShut || socket.destroyed) return
    cable.bytesPerSecond = this.#bandwidthOf(sender)
    const [host, port] = cable.address.split(':')
    const onward = connect({ host: host ?? '', port: Number(port), noDelay: true })
    this.#keep(onward)
    onward.write(head)
    socket.pipe(onward).pipe(socket)
    socket.once('close', () => onward.destroy())
    onward.once('close', () => socket.destroy())
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket)
    socket.on('error', () => {})
    socket.once('close', () => this.#sockets.delete(socket))
  }
}
