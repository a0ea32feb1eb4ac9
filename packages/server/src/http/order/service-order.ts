/**
 * Decides what the thread does next when the node is overloaded. `DESIGN.md` has the classes of
 * work.
 *
 * Node.js accepts one connection in each turn of its event loop, and reads all open connections. If
 * every request were answered as it is read, busy connections would make the turns long, and new
 * connections would wait for seconds. So requests are queued once a turn has used up its time.
 *
 * @module
 */

import { nextTick } from 'node:process'
import { setImmediate } from 'node:timers'
import { SLICE_MS, type Clock } from '@rollcall/runtime'
import { writeBatch } from '../fast-path/write-batch.ts'
import { OrdinaryQueue } from './ordinary-queue.ts'

/** The time for requests in a turn while connections arrive. */
const ACCEPTING_TURN_MS = 0.2
/**
 * Higher-priority work gets this multiple of the time of lower-priority work, so lower-priority
 * work never starves.
 */
const LEAD = 3
/** The longest pause after a slice, even if a garbage collection has prolonged the slice. */
const PAUSE_MAX_MS = 10 * SLICE_MS
/** A longer round of urgent requests would keep the node from sending its own heartbeats to its peers. */
const URGENT_ROUND_MS = 10 * SLICE_MS
/** The longest pause after a slice of renewals. It must outlast their calls to etcd. */
const RENEWAL_PAUSE_MAX_MS = 25 * SLICE_MS

type Act = () => void

export type RequestClass = 'urgent' | 'renewal' | 'ordinary'

/** The time after a round of work that is left to new connections, for as long as they arrive. */
interface AcceptPause {
  readonly earliestEndMs: number
  /** The pause also lasts until the number of accepted connections has reached this. */
  readonly accepts: number
  readonly latestEndMs: number
}

const NO_PAUSE: AcceptPause = { earliestEndMs: -Infinity, accepts: 0, latestEndMs: -Infinity }

export class ServiceOrder {
  /** A wrapper of the given clock. Its timers of the kind `spare` are scheduled by this class. */
  readonly clock: Clock
  readonly #urgent = new Set<Act>()
  readonly #renewals = new Set<Act>()
  readonly #ordinary = new OrdinaryQueue()
  readonly #spare = new Set<Act>()
  /** When this turn began its work. Undefined until the turn has work. */
  #begunMs: number | undefined
  #lastTurnMs = Number.NEGATIVE_INFINITY
  #hasAccepted = false
  /** Whether the turn before this one has accepted a connection. */
  #hadAccepted = false
  #afterUrgent: AcceptPause = NO_PAUSE
  #afterRenewals: AcceptPause = NO_PAUSE
  #afterSlice: AcceptPause = NO_PAUSE
  /** The number of connections that have been accepted. */
  #accepts = 0
  /** When spare work is next served although requests wait. */
  #spareDueMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.clock = {
      wallMs: () => clock.wallMs(),
      monotonicMs: () => clock.monotonicMs(),
      sleep: (ms, signal) => clock.sleep(ms, signal),
      after: (ms, act, kind) =>
        kind === 'spare' ? this.#afterOthers(clock, ms, act) : clock.after(ms, act, kind),
    }
  }

  /** The number of queued requests. */
  get waiting(): number {
    return this.#urgent.size + this.#renewals.size + this.#ordinary.size
  }

  /** When the last complete turn began its work. Data that is read now had not arrived by then. */
  get lastTurnMs(): number {
    return this.#lastTurnMs
  }

  /** Call this for each new connection. */
  accepted(): void {
    this.#hasAccepted = true
    this.#accepts += 1
    this.#begin()
  }

  /** Whether a request may be served as it is read. If not, give it to `queue`. */
  hasTime(): boolean {
    if (this.waiting > 0) return false
    const usedMs = this.clock.monotonicMs() - this.#begin()
    return usedMs < (this.#isAccepting ? ACCEPTING_TURN_MS : SLICE_MS)
  }

  /**
   * Calls `serve` when the request is due. The requests of one class and connection keep their order.
   * `openedMs` is the time at which that connection was accepted; by default it counts as new.
   */
  queue(serve: Act, kind: RequestClass, openedMs = Number.POSITIVE_INFINITY): void {
    if (kind === 'urgent') this.#urgent.add(serve)
    else if (kind === 'renewal') this.#renewals.add(serve)
    else this.#ordinary.add(serve, openedMs, this.clock.monotonicMs())
    this.#begin()
  }

  get #isAccepting(): boolean {
    return this.#hasAccepted || this.#hadAccepted
  }

  #afterOthers(clock: Clock, ms: number, act: Act): () => void {
    const own = (): void => act()
    const cancel = clock.after(ms, () => {
      if (!this.#hasAccepted && this.waiting + this.#spare.size === 0) return act()
      this.#spare.add(own)
      this.#begin()
    })
    return () => {
      cancel()
      this.#spare.delete(own)
    }
  }

  /** Returns when this turn began its work, and schedules the end of the turn. */
  #begin(): number {
    if (this.#begunMs === undefined) setImmediate(() => void this.#end())
    return (this.#begunMs ??= this.clock.monotonicMs())
  }

  async #end(): Promise<void> {
    const nowMs = this.clock.monotonicMs()
    const isOver = ({ earliestEndMs, accepts, latestEndMs }: AcceptPause): boolean =>
      !this.#hadAccepted || nowMs >= (this.#accepts < accepts ? latestEndMs : earliestEndMs)
    this.#hadAccepted = this.#hasAccepted
    this.#hasAccepted = false
    if (this.#urgent.size > 0 && isOver(this.#afterUrgent)) await this.#serveUrgent()
    if (this.#renewals.size > 0 && isOver(this.#afterRenewals)) await this.#serveRenewals()
    if (this.#ordinary.size + this.#spare.size > 0 && isOver(this.#afterSlice))
      await this.#serveSlice()
    this.#lastTurnMs = this.#begunMs ?? nowMs
    this.#begunMs = undefined
    if (this.waiting + this.#spare.size > 0) this.#begin()
  }

  async #serveUrgent(): Promise<void> {
    const startMs = this.clock.monotonicMs()
    await this.#serveRound(this.#urgent, startMs + URGENT_ROUND_MS)
    this.#afterUrgent = this.#pauseAfter(startMs, 0, SLICE_MS)
  }

  /**
   * A renewal spends most of its time in later turns, on its calls to etcd. They would use up a pause
   * that is measured only in time, so each renewal leaves one turn to a new connection.
   */
  async #serveRenewals(): Promise<void> {
    const startMs = this.clock.monotonicMs()
    const roundMs = this.#isAccepting ? SLICE_MS : URGENT_ROUND_MS
    const served = await this.#serveRound(this.#renewals, startMs + roundMs)
    this.#afterRenewals = this.#pauseAfter(startMs, served, RENEWAL_PAUSE_MAX_MS)
  }

  /** Returns the number of requests that it has served. */
  async #serveRound(queue: Set<Act>, untilMs: number): Promise<number> {
    let served = 0
    // A connection may queue its next request at once, which must not prolong this round.
    for (const act of Array.from(queue)) {
      queue.delete(act)
      served += 1
      await run(act)
      if (this.clock.monotonicMs() >= untilMs) break
    }
    // Their answers would otherwise wait for the end of the next turn.
    writeBatch()
    return served
  }

  /** Serves ordinary requests for a slice, or one piece of spare work. */
  async #serveSlice(): Promise<void> {
    const startMs = this.clock.monotonicMs()
    const [spare] = this.#spare
    if (spare && (this.#ordinary.size === 0 || startMs >= this.#spareDueMs)) {
      this.#spare.delete(spare)
      await run(spare)
      this.#spareDueMs = this.#dueAfter(startMs, PAUSE_MAX_MS)
    } else {
      for (let act = this.#ordinary.take(); act; act = this.#ordinary.take()) {
        await run(act)
        if (this.clock.monotonicMs() - startMs >= SLICE_MS) break
      }
    }
    this.#afterSlice = this.#pauseAfter(startMs, 0, PAUSE_MAX_MS)
  }

  #pauseAfter(startMs: number, acceptsOwed: number, pauseMaxMs: number): AcceptPause {
    return {
      earliestEndMs: this.#dueAfter(startMs, pauseMaxMs),
      accepts: this.#accepts + acceptsOwed,
      latestEndMs: this.clock.monotonicMs() + pauseMaxMs,
    }
  }

  /**
   * Returns the time at which work that has run since `startMs` may run again although
   * higher-priority work is waiting.
   */
  #dueAfter(startMs: number, pauseMaxMs: number): number {
    const nowMs = this.clock.monotonicMs()
    return nowMs + Math.min((nowMs - startMs) * LEAD, pauseMaxMs)
  }
}

/**
 * Runs `act`, and resolves after all promise callbacks that follow from it, since they count
 * towards its time.
 */
function run(act: Act): Promise<void> {
  act()
  // A tick that a microtask has queued runs when no microtask is left.
  return new Promise((resolve) => queueMicrotask(() => nextTick(resolve)))
}
