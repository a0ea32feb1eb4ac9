/**
 * Shares the node's connection limit among the addresses of its clients.
 *
 * At the limit, a new connection replaces an idle connection of the address that has the most idle
 * connections. So a program that leaks connections only displaces its own. A busy connection is
 * closed only if no connection is idle, and its address has more connections than the address of
 * the new connection.
 *
 * @module
 */

import {
  getOrAdd,
  removeFrom,
  UNLIMITED_MEMORY,
  withoutRepeats,
  type ClockAndLog,
  type MemoryHolder,
  type MemoryShare,
} from '@rollcall/runtime'
import type { Metrics } from '../../telemetry/index.ts'
import { IdleConnections, type Candidate, type Use } from './idle-connections.ts'

export interface ConnectionRoomOptions extends ClockAndLog {
  readonly max: number
  readonly metrics: Pick<Metrics, 'closedConnections'>
  /** Default: unlimited. */
  readonly memory?: MemoryShare
}

/** The heap that an idle connection needs, as measured on Node.js 20. */
export const CONNECTION_BYTES = { http: 4_000, grpc: 9_000, furtherWithTls: 4_000 } as const

/** A socket, or an object that stands for a socket of another thread. */
interface CountedSocket {
  readonly remoteAddress?: string | undefined
  destroy(): void
  once(event: 'close', listener: () => void): void
}

interface Connection extends Candidate {
  readonly socket: CountedSocket
  readonly bytes: number
}

const SHORT_OF_MEMORY =
  'The node has no memory for more connections; close unused ones, or give the node more memory.'

export class ConnectionRoom implements MemoryHolder {
  readonly #options: ConnectionRoomOptions
  readonly #memory: MemoryShare
  /** The oldest first. */
  readonly #all = new Set<Connection>()
  readonly #byAddress = new Map<string, Set<Connection>>()
  /** The addresses by their number of connections. */
  readonly #bySize = new Map<number, Set<string>>()
  readonly #idle: IdleConnections<Connection>
  #largest = 0
  #bytes = 0

  constructor(options: ConnectionRoomOptions) {
    this.#options = { ...options, log: withoutRepeats(options.log, options.clock) }
    this.#idle = new IdleConnections(() => this.#all, options.clock)
    this.#memory = options.memory ?? UNLIMITED_MEMORY
    this.#memory.add(this)
  }

  get count(): number {
    return this.#all.size
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /**
   * Counts a new connection until it closes. If there is no room, closes the connection and returns
   * false.
   */
  admit(socket: CountedSocket, useOf: () => Use, bytes: number): boolean {
    const from = socket.remoteAddress ?? ''
    const shortage = this.#shortage(bytes)
    if (shortage !== undefined && !this.#makeRoom(from, shortage)) {
      this.#options.log.warn({ reason: shortage, from }, 'refused a connection')
      this.#options.metrics.closedConnections.refused.inc()
      socket.destroy()
      return false
    }
    const connection: Connection = {
      socket,
      from,
      bytes,
      openedMs: this.#options.clock.monotonicMs(),
      useOf: () => (this.#all.has(connection) ? useOf() : undefined),
    }
    this.#enter(connection)
    socket.once('close', () => this.#leave(connection))
    return true
  }

  /** Frees memory by closing connections, but only idle connections. */
  release(bytes: number): void {
    const goalBytes = this.#bytes - bytes
    while (this.#bytes > goalBytes) {
      const connection = this.#idle.next()
      if (!connection) return
      const facts = { reason: SHORT_OF_MEMORY, from: connection.from }
      this.#options.log.warn(facts, 'closed an idle connection')
      this.#close(connection)
    }
  }

  /** Returns why the node cannot have a further connection, or undefined if it can. */
  #shortage(bytes: number): string | undefined {
    const { max } = this.#options
    if (this.#all.size >= max) {
      return `The node already has ${max} connections; close unused ones, or raise limits.connectionsMax.`
    }
    return this.#memory.makeRoom(bytes) ? undefined : SHORT_OF_MEMORY
  }

  #makeRoom(newcomer: string, reason: string): boolean {
    const displaced = this.#idle.next() ?? this.#busyToClose(newcomer)
    if (!displaced) return false
    this.#options.log.warn({ reason, from: displaced.from }, 'closed a connection for a new one')
    this.#close(displaced)
    return true
  }

  /**
   * Returns the oldest connection of the address that has the most connections, if the newcomer's
   * address has fewer.
   */
  #busyToClose(newcomer: string): Connection | undefined {
    // With a difference of only one, two addresses would take a busy connection from each other in
    // turn.
    if (this.#largest <= (this.#byAddress.get(newcomer)?.size ?? 0) + 1) return undefined
    const [largest = ''] = this.#bySize.get(this.#largest) ?? []
    for (const connection of this.#byAddress.get(largest) ?? []) {
      if (connection.useOf() !== 'peer') return connection
    }
    return undefined
  }

  #close(connection: Connection): void {
    // Remove the connection now, since its `close` event would come too late for the next
    // connection.
    this.#leave(connection)
    this.#options.metrics.closedConnections.displaced.inc()
    connection.socket.destroy()
  }

  #enter(connection: Connection): void {
    const { from, bytes } = connection
    this.#all.add(connection)
    this.#bytes += bytes
    const { size } = getOrAdd(this.#byAddress, from, () => new Set()).add(connection)
    this.#resize(from, size - 1, size)
  }

  #leave(connection: Connection): void {
    if (!this.#all.delete(connection)) return
    const { from, bytes } = connection
    this.#bytes -= bytes
    removeFrom(this.#byAddress, from, connection)
    const size = this.#byAddress.get(from)?.size ?? 0
    this.#resize(from, size + 1, size)
  }

  /** Updates `#bySize` and `#largest`. `before` and `after` differ by one. */
  #resize(from: string, before: number, after: number): void {
    removeFrom(this.#bySize, before, from)
    if (after > 0) getOrAdd(this.#bySize, after, () => new Set()).add(from)
    if (after > this.#largest || !this.#bySize.has(this.#largest)) this.#largest = after
  }
}
