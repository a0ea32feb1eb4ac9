/**
 * Recognizes a TLS handshake that the other end has closed because it took too long.
 *
 * On the wire, this looks the same as a client that distrusts the certificate: the connection just
 * ends. But a client that distrusts the certificate closes at once, while this node works normally.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock } from '@rollcall/runtime'
import type { CatchUp } from '../order/catch-up.ts'
import { plainOf } from './plain-socket.ts'

/** Callers of a node wait at least this long. */
const SLOW_MS = 1_000
const CLOSED_CODES: ReadonlySet<string | undefined> = new Set(['ECONNRESET', 'EPIPE'])

export interface AbandonedHandshakesOptions {
  /** Tells whether connections may have waited at the port while this process was paused. */
  readonly catchUp: Pick<CatchUp, 'isUnderWay'>
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class AbandonedHandshakes {
  readonly #options: AbandonedHandshakesOptions
  readonly #startedMs = new WeakMap<Socket, number>()

  constructor(options: AbandonedHandshakesOptions) {
    this.#options = options
  }

  /** Notes that the handshake of a connection begins now. */
  begin(socket: Socket): void {
    this.#startedMs.set(socket, this.#options.clock.monotonicMs())
  }

  /** Returns the reason for the log if the other end gave up waiting, and otherwise undefined. */
  reasonOf({ code }: NodeJS.ErrnoException, socket: Socket): string | undefined {
    const { catchUp, clock } = this.#options
    if (!CLOSED_CODES.has(code)) return undefined
    if (catchUp.isUnderWay) return 'this node was paused or overloaded; check its CPU and memory'
    const nowMs = clock.monotonicMs()
    if (nowMs - (this.#startedMs.get(plainOf(socket)) ?? nowMs) < SLOW_MS) return undefined
    return 'the handshake was slow; check the load of both ends, and the network between them'
  }
}
