/**
 * The services that a program follows.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import type { Filters } from '../http/paths.ts'
import { only, type KnownOf } from '../options/unknown-options.ts'
import { Balancer } from './balancer.ts'
import { checkName, checkOptions } from './check-options.ts'
import { Service, type ServiceOptions } from './service.ts'
import { SharedWatches, type SharedWatchesOptions } from './shared-watches.ts'

export interface ServicesOptions extends Omit<ServiceOptions, 'watches' | 'balancer' | 'closing'> {
  readonly client: SharedWatchesOptions['client']
  readonly random: Random
  /** Instances in this zone are preferred. */
  readonly zone?: string
  readonly spillBelow?: number | undefined
}

const FILTERS: KnownOf<Filters> = only('zone', 'status', 'tag', 'version', 'metadata')

export class Services {
  readonly #options: ServicesOptions
  readonly #known = new Map<string, Service>()
  /** The shared watches, keyed by their filters. */
  readonly #watches = new Map<string, SharedWatches>()
  readonly #closing = new AbortController()

  constructor(options: ServicesOptions) {
    this.#options = options
  }

  /** Aborts when the watches end. */
  get closing(): AbortSignal {
    return this.#closing.signal
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  /** Returns the same object for the same name and filters. */
  get(name: string, filters: Filters): Service {
    checkName('service name', name)
    checkOptions('service()', filters, FILTERS)
    const key = JSON.stringify([name, filters])
    const known = this.#known.get(key)
    if (known) return known
    const { client } = this.#options
    const balancer = new Balancer(this.#options)
    const closing = this.#closing.signal
    const shared = JSON.stringify(filters)
    const watches = this.#watches.get(shared) ?? new SharedWatches({ client, filters })
    this.#watches.set(shared, watches)
    if (closing.aborted) watches.close()
    const service = new Service(name, { ...this.#options, watches, balancer, closing })
    this.#known.set(key, service)
    return service
  }

  /** Ends all watches. Their last lists stay in use. */
  close(): void {
    this.#closing.abort()
    for (const watches of this.#watches.values()) watches.close()
  }
}
