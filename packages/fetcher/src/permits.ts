/**
 * Tracks which machines a fetcher may call. Any client can report any address, and only the nodes
 * know where the heartbeat came from. So a fetcher calls a machine only after a node has confirmed
 * that it may.
 *
 * @module
 */

import type { Sentinel } from '@rollcall/client'
import { isRegistryError, type SentinelMachine } from '@rollcall/protocol'
import { messageOf, pause, type Clock } from '@rollcall/runtime'
import type { FetchedMachine } from './store.ts'

export interface PermitsOptions {
  readonly sentinel: Pick<Sentinel, 'get'>
  /** The name of this machine. */
  readonly hostname: string
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
}

interface AppPermits {
  /** By the id of a machine: why it may not be called, or undefined if it may. */
  refusals: ReadonlyMap<string, string | undefined>
  /** Why a machine is not in `refusals`. */
  failure: string
  startedMs: number
  /** The next request, which has not been sent yet. */
  next: Promise<void> | undefined
}

const TRUST_FOR_MS = 60_000
const ASK_EVERY_MS = 1_000
const FORGET_AFTER_MS = 10 * TRUST_FOR_MS
const UNLISTED = 'the nodes do not list it'

export class Permits {
  readonly #options: PermitsOptions
  readonly #apps = new Map<string, AppPermits>()

  constructor(options: PermitsOptions) {
    this.#options = options
  }

  /** Returns why the machine may not be called, or undefined if it may. */
  refusal({ app, id }: FetchedMachine): string | undefined {
    const known = this.#apps.get(app)
    return known?.refusals.has(id) ? known.refusals.get(id) : (known?.failure ?? UNLISTED)
  }

  /** Asks the nodes if that is due. Waits for them only if the machine may not be called yet. */
  async update(machine: FetchedMachine): Promise<void> {
    const { app } = machine
    const known = this.#apps.get(app) ?? this.#add(app)
    const isRefused = this.refusal(machine) !== undefined
    if (isRefused || this.#options.clock.monotonicMs() - known.startedMs >= TRUST_FOR_MS) {
      known.next ??= this.#ask(app, known)
    }
    if (isRefused) await known.next
  }

  #add(app: string): AppPermits {
    const oldestMs = this.#options.clock.monotonicMs() - FORGET_AFTER_MS
    for (const [name, { startedMs, next }] of this.#apps) {
      if (startedMs < oldestMs && !next) this.#apps.delete(name)
    }
    const added = { refusals: new Map(), failure: UNLISTED, startedMs: -Infinity, next: undefined }
    this.#apps.set(app, added)
    return added
  }

  /**
   * Refreshes the permits of an application. If the nodes do not answer, their last answer stays
   * valid.
   */
  async #ask(app: string, known: AppPermits): Promise<void> {
    const { sentinel, clock } = this.#options
    await pause(clock, Math.max(0, known.startedMs + ASK_EVERY_MS - clock.monotonicMs()))
    known.startedMs = clock.monotonicMs()
    known.next = undefined
    try {
      const { machines } = await sentinel.get(app)
      known.refusals = new Map(machines.map((one) => [one.id, this.#refusalOf(one, known)]))
      known.failure = UNLISTED
    } catch (error) {
      if (!isRegistryError(error)) throw error
      known.failure = `the nodes have not said whether it may be called (${messageOf(error)})`
    }
  }

  #refusalOf(machine: SentinelMachine, { refusals }: AppPermits): string | undefined {
    const { id, callableFrom, delivery, reason } = machine
    if (callableFrom === '*' || callableFrom === this.#options.hostname) return undefined
    if (callableFrom !== undefined)
      return `only a fetcher on the machine ${callableFrom} may call its address`
    if (delivery === 'not_called') return reason ?? 'the nodes may not call it'
    // The machine's heartbeats are late, or its node is unreachable, so the previous answer stays
    // valid.
    if (refusals.has(id) && refusals.get(id) === undefined) return undefined
    if (delivery === 'unhealthy') return reason ?? 'it is unhealthy'
    return 'no node has confirmed that it may be called; the nodes need release 0.5.0 for that'
  }
}
