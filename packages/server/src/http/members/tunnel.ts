/**
 * Connects this node to the catalog through other nodes.
 *
 *     engine ──▶ unix socket ──▶ this file ══ HTTP upgrade ══▶ tunnel-acceptor.ts ──▶ member of etcd
 *
 * The engine sees one endpoint that does not change, while the nodes behind it do. The socket is only
 * accessible to the user of the node, so it needs no other protection.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Clock, Logger } from '@rollcall/runtime'
import type { NodeCertificate } from '../../security/index.ts'
import { dialTunnel, type TunnelPlace } from './dial-tunnel.ts'
import { joinSockets } from './join-sockets.ts'
import { requestFailureOf } from './open-request.ts'

export interface TunnelOptions {
  /** An existing folder with a short path, for the socket. Only the user of the node can open it. */
  readonly folder: string
  /** Returns the addresses (`host:port`) of the other nodes, in the order in which to try them. */
  readonly addresses: () => readonly string[]
  readonly place: () => TunnelPlace
  /** The certificate of this node. Without it, the tunnel is not encrypted. */
  readonly certificate?: NodeCertificate | undefined
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly log: Logger
}

const NAME = 'tunnel.sock'
/**
 * Failures are logged only after this long, since nodes that start together need a moment until the
 * first member runs.
 */
const WARN_AFTER_MS = 10_000

/**
 * A member counts as silent if the engine closes a connection after waiting this long for an
 * answer. The engine closes it when a ping has no answer for two seconds.
 */
const SILENT_AFTER_MS = 1_000

export class Tunnel implements AsyncDisposable {
  readonly #options: TunnelOptions
  readonly #server = createServer({ allowHalfOpen: true }, (socket) => void this.#carry(socket))
  readonly #open = new Set<Socket>()
  /** The node that accepted the last connection. */
  #current: string | undefined
  /** The node whose member stopped answering most recently. */
  #silent: string | undefined
  /** Undefined while connections succeed. */
  #failingSinceMs: number | undefined
  #hasWarned = false
  #problem: string | undefined

  private constructor(options: TunnelOptions) {
    this.#options = options
  }

  /** Opens the socket. Other nodes are only contacted when a connection arrives. */
  static async open(options: TunnelOptions): Promise<Tunnel> {
    const tunnel = new Tunnel(options)
    await once(tunnel.#server.listen(join(options.folder, NAME)), 'listening')
    return tunnel
  }

  /** The endpoint for the engine. */
  get url(): string {
    return `unix:${join(this.#options.folder, NAME)}`
  }

  /** Why no other node accepted the last connection; undefined if one did. */
  get problem(): string | undefined {
    return this.#problem
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const socket of this.#open) socket.destroy()
    await closed
  }

  async #carry(socket: Socket): Promise<void> {
    this.#open.add(socket)
    socket.once('close', () => this.#open.delete(socket)).on('error', () => socket.destroy())
    const remote = await this.#dial(socket)
    if (!remote || socket.destroyed) {
      socket.destroy()
      remote?.destroy()
      return
    }
    this.#watch(socket, remote)
    joinSockets(socket, remote)
  }

  /** Notices when the engine gives up a connection because the member does not answer. */
  #watch(socket: Socket, remote: Socket): void {
    const { clock } = this.#options
    const address = this.#current
    let askedMs: number | undefined
    socket.on('data', () => {
      askedMs ??= clock.monotonicMs()
    })
    remote.on('data', () => {
      askedMs = undefined
    })
    const judge = () => {
      socket.off('end', judge).off('close', judge)
      const isSilent = askedMs !== undefined && clock.monotonicMs() - askedMs >= SILENT_AFTER_MS
      if (isSilent) this.#silent = address
    }
    socket.on('end', judge).on('close', judge)
  }

  /** Returns a connection to the first node that accepts one. */
  async #dial(socket: Socket): Promise<Socket | undefined> {
    const { certificate, place, clock, log } = this.#options
    const reasons: Record<string, string> = {}
    for (const address of this.#candidates()) {
      if (socket.destroyed) return undefined
      try {
        const remote = await dialTunnel({ address, certificate }, place(), clock)
        this.#current = address
        this.#failingSinceMs = undefined
        this.#hasWarned = false
        this.#problem = undefined
        return remote
      } catch (error) {
        reasons[address] = requestFailureOf(error)
      }
    }
    const problems = Object.entries(reasons).map(([address, reason]) => `${address}: ${reason}`)
    this.#problem = problems.length > 0 ? problems.join('; ') : undefined
    // A node without others uses its own member.
    if (this.#hasWarned || problems.length === 0) return undefined
    const nowMs = clock.monotonicMs()
    this.#failingSinceMs ??= nowMs
    if (nowMs - this.#failingSinceMs < WARN_AFTER_MS) return undefined
    this.#hasWarned = true
    log.warn({ reasons }, 'no other node connects this node to the catalog')
    return undefined
  }

  /**
   * Returns the addresses to try. The node that worked last comes first, unless its member stopped
   * answering.
   */
  #candidates(): readonly string[] {
    const rank = (address: string) => {
      if (address === this.#silent) return 2
      return address === this.#current ? 0 : 1
    }
    return [...this.#options.addresses()].sort((one, other) => rank(one) - rank(other))
  }
}
