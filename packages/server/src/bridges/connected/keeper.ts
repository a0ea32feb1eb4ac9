/**
 * Does for the instances of connections what other clients do themselves: it renews them, registers
 * them again when they are missing, and cancels them. Without instances, it has no timer.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol'
import { appendTo, inLine, Slices, type Clock } from '@rollcall/runtime'
import {
  instanceKeyText,
  type ConnectedRecords,
  type InstancePlane,
  type Tenancy,
} from '../../instances/index.ts'

/**
 * `left`: the client has closed the connection in order. `lost`: it has died, fallen silent or broken
 * a limit. `reset`: this node has sent it away, which says nothing about its health.
 */
export type ConnectionEnd = 'left' | 'lost' | 'reset'

/** What the front of a connection offers. */
export interface ClientConnection {
  /** Asks for a sign of life. Resolves true when one arrives, and false at the close. */
  answers(): Promise<boolean>
  onClose(listener: (end: ConnectionEnd) => void): void
}

/** An instance that a connection has registered. Several connections may hold the same one. */
export interface Hold extends Tenancy {
  /** The text of its key. */
  readonly name: string
  readonly connection: ClientConnection
  /** When its client came from another connection with this instance, in monotonic time. */
  movedAtMs?: number | undefined
  /** Once its connection has closed: when it ends, in monotonic time. */
  endsAtMs?: number
  /** True while it waits for `connection.answers`. */
  isAsking?: boolean
}

interface KeeperOptions {
  readonly instances: Pick<InstancePlane, 'subscribeAll'>
  readonly records: ConnectedRecords
  readonly clock: Clock
}

/** The ttl runs out only when this node is gone. Clients may take 20 s to notice that and to reconnect. */
export const CONNECTED_TTL_MS = 30_000
const SWEEP_EVERY_MS = 5_000
/**
 * How long a hold outlives its connection if its client is expected to reconnect. The next sweep
 * then ends it, within the ttl.
 */
const MOVE_MS = CONNECTED_TTL_MS - SWEEP_EVERY_MS
/** For this time after a long stall, a close may mean that the client has given up on this node. */
const AFTER_STALL_MS = 15_000
/**
 * A client may notice one failure twice, and so move twice. For this time after a move, an orderly
 * close may mean that it has opened yet another connection, and is about to register there.
 */
const AFTER_MOVE_MS = 30_000
/** How long a cancel waits for another connection with the same instance to answer. */
const HAND_OVER_MS = 1_000
/** A sweep queues only this many holds at a time, so that a close does not wait for the whole sweep. */
const VISITS_AT_ONCE = 256

export class HoldKeeper {
  readonly #options: KeeperOptions
  readonly #byName = new Map<string, Hold[]>()
  /** The holds to visit next. */
  readonly #queue = new Set<Hold>()
  /** All calls share one slice, since many connections may close in the same turn of the event loop. */
  #slices: Slices
  #sweep: Iterator<readonly Hold[]> | undefined
  #size = 0
  #isWorking = false
  #isStopped = false
  /** Ends the timer and the subscription. Undefined while there are none. */
  #rest: (() => void) | undefined
  #incarnation: ConnectedRecords['incarnation'] | undefined
  #stalledAtMs = Number.NEGATIVE_INFINITY

  constructor(options: KeeperOptions) {
    this.#options = options
    this.#slices = new Slices(options.clock)
  }

  get size(): number {
    return this.#size
  }

  /** Keeps a hold that was just written, in place of an `earlier` one of its connection. */
  add(hold: Hold, earlier: Hold | undefined): void {
    if (earlier) this.#drop(earlier)
    appendTo(this.#byName, hold.name, hold)
    this.#size += 1
    if (!this.#rest && !this.#isStopped) this.#wake()
  }

  /** Ends a hold. Another connection with the same instance takes it over without a gap, if it answers. */
  release(hold: Hold, principal?: string): void {
    const { records, clock } = this.#options
    this.#drop(hold)
    const heirs = this.#byName.get(hold.name)?.filter(({ endsAtMs }) => endsAtMs === undefined)
    if (!heirs?.length || records.stateOf(hold) !== 'own') {
      records.release(hold, principal)
      return
    }
    const end = (): void => {
      if (!this.#isStopped) records.release(hold, principal)
    }
    clock.after(HAND_OVER_MS, end, 'background')
    const offers = heirs.map(async (heir) => {
      if ((await heir.connection.answers()) && records.stateOf(hold) === 'own') this.#restore(heir)
    })
    void Promise.all(offers).then(end)
  }

  closed(holds: readonly Hold[], end: ConnectionEnd): void {
    const nowMs = this.#options.clock.monotonicMs()
    this.#noteStall()
    const isDrivenAway = end === 'reset' || nowMs - this.#stalledAtMs < AFTER_STALL_MS
    for (const hold of holds) {
      const hasJustMoved = hold.movedAtMs !== undefined && nowMs - hold.movedAtMs < AFTER_MOVE_MS
      const isMoving = isDrivenAway || (end === 'left' && hasJustMoved)
      hold.endsAtMs = isMoving ? nowMs + MOVE_MS : nowMs
      if (!isMoving) this.#queue.add(hold)
    }
    if (!this.#isWorking) this.#work()
  }

  stop(): void {
    this.#isStopped = true
    this.#rest?.()
  }

  #wake(): void {
    const { instances, records, clock } = this.#options
    const unsubscribe = instances.subscribeAll((key, entry) => {
      if (entry.isShown()) return
      const holds = this.#byName.get(instanceKeyText({ ...key, zone: entry.zone, id: entry.id }))
      for (const hold of holds ?? []) this.#queue.add(hold)
      if (holds) this.#workSoon()
    })
    const sweep = (): void => {
      if (this.#size === 0) return this.#rest?.()
      cancel = clock.after(SWEEP_EVERY_MS, sweep, 'background')
      this.#noteStall()
      this.#sweep ??= this.#byName.values()
      if (!this.#isWorking) this.#work()
    }
    let cancel = clock.after(SWEEP_EVERY_MS, sweep, 'background')
    this.#incarnation = records.incarnation
    this.#rest = () => {
      this.#rest = undefined
      cancel()
      unsubscribe()
    }
  }

  #noteStall(): void {
    const { incarnation } = this.#options.records
    if (incarnation !== this.#incarnation) this.#stalledAtMs = this.#options.clock.monotonicMs()
    this.#incarnation = incarnation
  }

  #workSoon(): void {
    if (this.#isWorking) return
    this.#isWorking = true
    this.#options.clock.after(0, () => {
      this.#work()
    })
  }

  /** Visits holds for one slice. */
  #work(): void {
    const { clock } = this.#options
    this.#isWorking = true
    for (const hold of this.#due()) {
      if (this.#isStopped) return
      if (this.#has(hold)) this.#visit(hold)
      if (!this.#slices.isOver()) continue
      inLine(clock, () => {
        this.#slices = new Slices(clock)
        this.#work()
      })
      return
    }
    this.#isWorking = false
  }

  *#due(): Iterable<Hold> {
    do {
      for (const hold of this.#queue) {
        this.#queue.delete(hold)
        yield hold
      }
      for (let next = this.#sweep?.next(); next?.done === false; next = this.#sweep?.next()) {
        for (const hold of next.value) this.#queue.add(hold)
        if (this.#queue.size >= VISITS_AT_ONCE) break
      }
    } while (this.#queue.size > 0)
    this.#sweep = undefined
  }

  #visit(hold: Hold): void {
    const { records, clock } = this.#options
    if (hold.endsAtMs !== undefined && hold.endsAtMs <= clock.monotonicMs()) {
      this.release(hold)
      return
    }
    const state = records.renew(hold)
    if (state === 'own') return
    if (state === 'cancelled' || hold.endsAtMs !== undefined) this.#drop(hold)
    else if (state === 'missing' && hold.isAsking !== true) void this.#askAndRestore(hold)
  }

  /** The connection may be half open: its client may have moved to another node, and ended since. */
  async #askAndRestore(hold: Hold): Promise<void> {
    hold.isAsking = true
    const isAlive = await hold.connection.answers()
    hold.isAsking = false
    if (isAlive && this.#options.records.stateOf(hold) === 'missing') this.#restore(hold)
  }

  #restore(hold: Hold): void {
    if (this.#isStopped || hold.endsAtMs !== undefined || !this.#has(hold)) return
    // The node is full. The next sweep tries again.
    unlessCode('limit_exceeded', () => this.#options.records.write(hold))
  }

  #has(hold: Hold): boolean {
    return this.#byName.get(hold.name)?.includes(hold) === true
  }

  #drop(hold: Hold): void {
    const holds = this.#byName.get(hold.name) ?? []
    const at = holds.indexOf(hold)
    if (at < 0) return
    if (holds.length === 1) this.#byName.delete(hold.name)
    else holds.splice(at, 1)
    this.#size -= 1
  }
}
