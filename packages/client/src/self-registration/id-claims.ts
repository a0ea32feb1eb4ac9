/**
 * The claims of one process, which share a registrar.
 *
 * @module
 */

import type { Actor, Surroundings } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { InstanceAt } from '../http/paths.ts'
import { instanceKey, SESSION_SPREAD_MS, type PendingCancel } from '../registrar/registrar-state.ts'
import { Registrar } from '../registrar/registrar.ts'
import { IdClaim, type IdClaimOptions } from './id-claim.ts'

export interface IdClaimsOptions extends Surroundings {
  readonly client: RollcallClient
}

export class IdClaims implements Actor {
  readonly #options: IdClaimsOptions
  readonly #registrar: Registrar
  /** The claims, keyed by the instance that each claim has or waits for. */
  readonly #places = new Map<string, IdClaim>()
  readonly #stopping = new AbortController()

  constructor(options: IdClaimsOptions) {
    const { client, clock, random, log } = options
    this.#options = options
    this.#registrar = new Registrar({
      client,
      clock,
      random,
      log,
      session: clock.wallMs() - Math.floor(random() * SESSION_SPREAD_MS),
      onRegistered: (registration, instance) => {
        this.#places.get(instanceKey(registration))?.registered(registration, instance)
      },
      onLost: (registration, error) => {
        this.#places.get(instanceKey(registration))?.lost(registration, error)
      },
    })
  }

  get uncancelled(): readonly PendingCancel[] {
    return this.#registrar.uncancelled()
  }

  /** Sends nothing until the claim has content. */
  add(options: IdClaimOptions): IdClaim {
    const { client, clock, log } = this.#options
    const parts = { client, clock, log, registrar: this.#registrar, places: this.#places }
    return new IdClaim(options, { ...parts, stopping: this.#stopping.signal })
  }

  /** Returns this process's claim of an instance, if any. */
  at(place: InstanceAt): IdClaim | undefined {
    return this.#places.get(instanceKey(place))
  }

  /** Resolves when all content so far is confirmed or refused. */
  settled(): Promise<void> {
    return this.#registrar.settled()
  }

  /** Runs until `signal` aborts, then cancels all instances within 3 s. Call it once. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = () => {
      this.#stopping.abort()
    }
    signal.addEventListener('abort', stop, { once: true })
    try {
      await this.#registrar.run(signal)
    } finally {
      signal.removeEventListener('abort', stop)
      stop()
    }
  }
}
