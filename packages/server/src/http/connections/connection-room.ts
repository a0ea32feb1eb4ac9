/**
 * Shares the connections that a node may have among the addresses of its clients.
 *
 * At the limit, a new connection takes the place of one that belongs to the address with the most
 * connections. So a program that leaks connections, or a flood, only displaces its own.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { removeFrom, withoutRepeats, type ClockAndLog } from '@rollcall/runtime'
import type { Metrics } from '../../telemetry/index.ts'

/** `idle`: no request is under way. `peer`: another node has the connection, which is never closed here. */
export type Use = 'idle' | 'busy' | 'peer'

export interface ConnectionRoomOptions extends ClockAndLog {
  readonly max: number
  readonly metrics: Pick<Metrics, 'closedConnections'>
}

/** The connections of one address. The first has waited longest for a look. */
type Holding = Map<Socket, () => Use>

/** Bounds the work for one new connection. Later ones continue with the next connections. */
const LOOKS_MAX = 64

export class ConnectionRoom {
  readonly #options: ConnectionRoomOptions
  readonly #byAddress = new Map<string, Holding>()
  /** The addresses by their number of connections. */
  readonly #bySize = new Map<number, Set<string>>()
  #largest = 0
  #count = 0

  constructor(options: ConnectionRoomOptions) {
    this.#options = { ...options, log: withoutRepeats(options.log, options.clock) }
  }

  get count(): number {
    return this.#count
  }

  /** Counts a new connection until it closes. Returns false if there is no room, and closes it then. */
  admit(socket: Socket, useOf: () => Use): boolean {
    const from = socket.remoteAddress ?? ''
    if (this.#count >= this.#options.max && !this.#makeRoom(from)) {
      this.#close(socket, from, 'refused')
      return false
    }
    const holding: Holding = this.#byAddress.get(from) ?? new Map()
    this.#byAddress.set(from, holding.set(socket, useOf))
    this.#resize(from, holding.size - 1, holding.size)
    socket.once('close', () => this.#leave(socket, from))
    return true
  }

  #makeRoom(newcomer: string): boolean {
    const [largest = ''] = this.#bySize.get(this.#largest) ?? []
    // With a smaller lead, two addresses would take a busy connection from each other in turn.
    const takesBusy = this.#largest > (this.#byAddress.get(newcomer)?.size ?? 0) + 1
    return this.#displace(largest, takesBusy) || (!takesBusy && this.#displace(newcomer, false))
  }

  /** Closes a connection of the address: an idle one if it finds one. */
  #displace(from: string, takesBusy: boolean): boolean {
    const holding: Holding = this.#byAddress.get(from) ?? new Map()
    let found: Socket | undefined
    let looks = Math.min(holding.size, LOOKS_MAX)
    for (const [socket, useOf] of holding) {
      const use = useOf()
      if (use === 'idle' || (use === 'busy' && takesBusy && !found)) found = socket
      if (use === 'idle') break
      holding.delete(socket)
      holding.set(socket, useOf)
      if ((looks -= 1) === 0) break
    }
    if (!found) return false
    // Its `close` event comes too late for the next connection.
    this.#leave(found, from)
    this.#close(found, from, 'displaced')
    return true
  }

  #close(socket: Socket, from: string, cause: 'displaced' | 'refused'): void {
    const { max, log, metrics } = this.#options
    const reason = `The node already has ${max} connections; close unused ones, or raise limits.connectionsMax.`
    if (cause === 'refused') log.warn({ reason, from }, 'refused a connection')
    else log.warn({ reason, from }, 'closed a connection for a new one')
    metrics.closedConnections[cause].inc()
    socket.destroy()
  }

  #leave(socket: Socket, from: string): void {
    const holding = this.#byAddress.get(from)
    if (!holding?.delete(socket)) return
    if (holding.size === 0) this.#byAddress.delete(from)
    this.#resize(from, holding.size + 1, holding.size)
  }

  /** `before` and `after` differ by one. */
  #resize(from: string, before: number, after: number): void {
    removeFrom(this.#bySize, before, from)
    if (after > 0) this.#bySize.set(after, (this.#bySize.get(after) ?? new Set<string>()).add(from))
    if (after > this.#largest || !this.#bySize.has(this.#largest)) this.#largest = after
    this.#count += after - before
  }
}
