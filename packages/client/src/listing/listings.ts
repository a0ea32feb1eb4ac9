/**
 * The listings of one process, which share a registrar.
 *
 * @module
 */

import type { Actor, Clock, Logger, Random } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { InstanceAt } from '../http/paths.ts'
import { Registrar } from '../registrar/registrar.ts'
import { keyOf, SESSION_SPREAD_MS } from '../registrar/registration-table.ts'
import { Listing, type ListingOptions } from './listing.ts'

export interface ListingsOptions {
  readonly client: RollcallClient
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

export class Listings implements Actor {
  readonly #options: ListingsOptions
  readonly #registrar: Registrar
  /** By the instance that each one has, or waits for. */
  readonly #places = new Map<string, Listing>()
  readonly #stopping = new AbortController()

  constructor(options: ListingsOptions) {
    const { client, clock, random, log } = options
    this.#options = options
    this.#registrar = new Registrar({
      client,
      clock,
      random,
      log,
      session: clock.wallMs() - Math.floor(random() * SESSION_SPREAD_MS),
      onRegistered: (registration, instance) => {
        this.#places.get(keyOf(registration))?.registered(registration, instance)
      },
      onLost: (registration, error) => {
        this.#places.get(keyOf(registration))?.lost(registration, error)
      },
    })
  }

  /** Sends nothing until the listing has content. */
  add(options: ListingOptions): Listing {
    const { client, clock, log } = this.#options
    const parts = { client, clock, log, registrar: this.#registrar, places: this.#places }
    return new Listing(options, { ...parts, stopping: this.#stopping.signal })
  }

  /** Returns the listing of this process that has an instance. */
  at(place: InstanceAt): Listing | undefined {
    return this.#places.get(keyOf(place))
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
