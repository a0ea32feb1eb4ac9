/**
 * Does for connected instances what other clients do themselves: it renews the instances, registers
 * them again when they are missing, and cancels them. The keeper runs no timer while it has no
 * instances.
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
 * Why a connection closed. `left`: the client closed it cleanly. `lost`: the client died, stopped
 * answering or exceeded a limit. `reset`: this node disconnected the client, which says nothing
 * about the client's health.
 */
export type ConnectionEnd = 'left' | 'lost' | 'reset'

/** A client connection, as its front presents it to the keeper. */
export interface ClientConnection {
  /**
   * Pings the client. Resolves to true when the client responds, and to false when the connection
   * closes.
   */
  answers(): Promise<boolean>
  onClose(listener: (end: ConnectionEnd) => void): void
}

/** An instance that a connection has registered. Several connections may register the same one. */
export interface Binding extends Tenancy {
  /** The instance key as a string. */
  readonly name: string
  readonly connection: ClientConnection
  /** When the client moved this instance here from another connection, in monotonic time. */
  movedAtMs?: number | undefined
  /** When the binding expires, in monotonic time. It is set once the connection has closed. */
  endsAtMs?: number
  /** True while the keeper waits for `connection.answers`. */
  isAsking?: boolean
}

interface KeeperOptions {
  readonly instances: Pick<InstancePlane, 'subscribeAll'>
  readonly records: ConnectedRecords
  readonly clock: Clock
}

/**
 * The ttl of connected instances. It expires only if this node is gone. Clients may take 20 s to
 * notice that and to reconnect.
 */
export const CONNECTED_TTL_MS = 30_000
const SWEEP_EVERY_MS = 5_000
/**
 * How long a binding outlives its connection if its client is expected to reconnect. The next sweep
 * then ends it, within the ttl.
 */
const MOVE_MS = CONNECTED_TTL_MS - SWEEP_EVERY_MS
/**
 * For this long after a long stall of this node, a closed connection may mean that the client has
 * given up on this node.
 */
const AFTER_STALL_MS = 15_000
/**
 * A client may notice one failure twice, and so move twice. For this long after a move, a clean
 * close may mean that the client has opened yet another connection, and is about to register there.
 */
const AFTER_MOVE_MS = 30_000
/** How long a cancel waits for another connection with the same instance to answer. */
const HAND_OVER_MS = 1_000
/** A sweep queues only this many bindings at a time, so that a close does not wait for the whole sweep. */
const VISITS_AT_ONCE = 256

export class BindingKeeper {
  readonly #options: KeeperOptions
  readonly #byName = new Map<string, Binding[]>()
  /** The bindings to visit next. */
  readonly #queue = new Set<Binding>()
  /**
   * The current time slice. All calls share it, because many connections may close in the same turn
   * of the event loop.
   */
  #slices: Slices
  #sweep: Iterator<readonly Binding[]> | undefined
  #size = 0
  #isWorking = false
  #isStopped = false
  /** Cancels the timer and the subscription. Undefined while neither is active. */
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

  /** Adds a binding that was just written. It replaces the `earlier` binding of the same connection. */
  add(binding: Binding, earlier: Binding | undefined): void {
    if (earlier) this.#drop(earlier)
    appendTo(this.#byName, binding.name, binding)
    this.#size += 1
    if (!this.#rest && !this.#isStopped) this.#wake()
  }

  /**
   * Ends a binding. If another connection has registered the same instance and still answers, that
   * connection takes the instance over without a gap.
   */
  release(binding: Binding, principal?: string): void {
    const { records, clock } = this.#options
    this.#drop(binding)
    const heirs = this.#byName.get(binding.name)?.filter(({ endsAtMs }) => endsAtMs === undefined)
    if (!heirs?.length || records.stateOf(binding) !== 'own') {
      records.release(binding, principal)
      return
    }
    const end = (): void => {
      if (!this.#isStopped) records.release(binding, principal)
    }
    clock.after(HAND_OVER_MS, end, 'background')
    const offers = heirs.map(async (heir) => {
      if ((await heir.connection.answers()) && records.stateOf(binding) === 'own')
        this.#restore(heir)
    })
    void Promise.all(offers).then(end)
  }

  closed(bindings: readonly Binding[], end: ConnectionEnd): void {
    const nowMs = this.#options.clock.monotonicMs()
    this.#noteStall()
    const isDrivenAway = end === 'reset' || nowMs - this.#stalledAtMs < AFTER_STALL_MS
    for (const binding of bindings) {
      const hasJustMoved =
        binding.movedAtMs !== undefined && nowMs - binding.movedAtMs < AFTER_MOVE_MS
      const isMoving = isDrivenAway || (end === 'left' && hasJustMoved)
      binding.endsAtMs = isMoving ? nowMs + MOVE_MS : nowMs
      if (!isMoving) this.#queue.add(binding)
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
      const bindings = this.#byName.get(instanceKeyText({ ...key, zone: entry.zone, id: entry.id }))
      for (const binding of bindings ?? []) this.#queue.add(binding)
      if (bindings) this.#workSoon()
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

  /** Visits the due bindings for one time slice. */
  #work(): void {
    const { clock } = this.#options
    this.#isWorking = true
    for (const binding of this.#due()) {
      if (this.#isStopped) return
      if (this.#has(binding)) this.#visit(binding)
      if (!this.#slices.isOver()) continue
      inLine(clock, () => {
        this.#slices = new Slices(clock)
        this.#work()
      })
      return
    }
    this.#isWorking = false
  }

  *#due(): Iterable<Binding> {
    do {
      for (const binding of this.#queue) {
        this.#queue.delete(binding)
        yield binding
      }
      for (let next = this.#sweep?.next(); next?.done === false; next = this.#sweep?.next()) {
        for (const binding of next.value) this.#queue.add(binding)
        if (this.#queue.size >= VISITS_AT_ONCE) break
      }
    } while (this.#queue.size > 0)
    this.#sweep = undefined
  }

  #visit(binding: Binding): void {
    const { records, clock } = this.#options
    if (binding.endsAtMs !== undefined && binding.endsAtMs <= clock.monotonicMs()) {
      this.release(binding)
      return
    }
    const state = records.renew(binding)
    if (state === 'own') return
    if (state === 'cancelled' || binding.endsAtMs !== undefined) this.#drop(binding)
    else if (state === 'missing' && binding.isAsking !== true) void this.#askAndRestore(binding)
  }

  /**
   * Registers a missing instance again if its client still answers. The connection may be half
   * open: the client may have moved to another node and exited since.
   */
  async #askAndRestore(binding: Binding): Promise<void> {
    binding.isAsking = true
    const isAlive = await binding.connection.answers()
    binding.isAsking = false
    if (isAlive && this.#options.records.stateOf(binding) === 'missing') this.#restore(binding)
  }

  #restore(binding: Binding): void {
    if (this.#isStopped || binding.endsAtMs !== undefined || !this.#has(binding)) return
    // If the node is full, the next sweep tries again.
    unlessCode('limit_exceeded', () => this.#options.records.write(binding))
  }

  #has(binding: Binding): boolean {
    return this.#byName.get(binding.name)?.includes(binding) === true
  }

  #drop(binding: Binding): void {
    const bindings = this.#byName.get(binding.name) ?? []
    const at = bindings.indexOf(binding)
    if (at < 0) return
    if (bindings.length === 1) this.#byName.delete(binding.name)
    else bindings.splice(at, 1)
    this.#size -= 1
  }
}
