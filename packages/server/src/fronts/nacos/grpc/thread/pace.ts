/**
 * Keeps the main thread from running ahead of the transport.
 *
 * Writing an answer takes several times as long as making it. If the main thread served every call at
 * once, the answers would queue up in the transport, and health checks would wait behind them. So the
 * work is counted in rounds, which the transport confirms. While two rounds are unconfirmed, calls and
 * pushes wait here, where the order of service applies and a newer push replaces an older one.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { OrdinaryQueue } from '../../../../http/order/ordinary-queue.ts'

/** The work of a round. A call or a push is one unit. */
export const ROUND_UNITS = 32
/** The main thread prepares one round while the transport writes the other. */
const ROUNDS_AHEAD = 2
/** Waiting calls go before waiting pushes, except once in this many times. */
const PUSHES_FIRST_EVERY = 4

type Act = () => void

export class Pace {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #endRound: Act
  readonly #calls = new OrdinaryQueue()
  readonly #pushers = new Set<Act>()
  #freeUnits = ROUNDS_AHEAD * ROUND_UNITS
  #unitsInRound = 0
  #resumptions = 0

  /** `endRound` asks the transport for a confirmation, which must lead to a call of `roundDone`. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, endRound: Act) {
    this.#clock = clock
    this.#endRound = endRound
  }

  get hasRoom(): boolean {
    return this.#freeUnits > 0
  }

  /** The number of queued calls. */
  get waiting(): number {
    return this.#calls.size
  }

  /** Counts work that the transport gets. */
  count(units: number): void {
    this.#freeUnits -= units
    this.#unitsInRound += units
    for (; this.#unitsInRound >= ROUND_UNITS; this.#unitsInRound -= ROUND_UNITS) this.#endRound()
  }

  /** Calls `serve` when there is room again. The calls of a connection keep their order. */
  queueCall(serve: Act, openedMs: number): void {
    this.#calls.add(serve, openedMs, this.#clock.monotonicMs())
  }

  /** Calls `push` once when there is room again, even if it is queued several times. */
  queuePusher(push: Act): void {
    this.#pushers.add(push)
  }

  roundDone(): void {
    this.#freeUnits += ROUND_UNITS
    if (!this.hasRoom) return
    this.#resumptions += 1
    if (this.#resumptions % PUSHES_FIRST_EVERY === 0) this.#servePushers()
    this.#serveCalls()
    this.#servePushers()
  }

  #servePushers(): void {
    for (const push of this.#pushers) {
      if (!this.hasRoom) break
      this.#pushers.delete(push)
      push()
    }
  }

  #serveCalls(): void {
    while (this.hasRoom && this.#calls.size > 0) this.#calls.take()?.()
  }
}
