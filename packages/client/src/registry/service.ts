/**
 * One service, as a client of it needs it: its instances, always current, and one of them for the
 * next request.
 *
 * @module
 */

import { RegistryError, type Instance } from '@rollcall/protocol'
import { LinkedSignal, type Clock, type Logger } from '@rollcall/runtime'
import { placeOf } from '../missing-instances.ts'
import type { Balancer } from './balancer.ts'
import type { ServiceEvent, SharedWatches } from './shared-watches.ts'

/** Methods that may be sent again, to another instance. */
const REPEATABLE = new Set(['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE'])
const ATTEMPTS_MAX = 3
/** The instance or the way to it is broken, not the request. */
const BROKEN_STATUS = new Set([502, 503, 504])

/** An instance that was chosen for a request. */
export interface Picked {
  /** Its first address, such as `http://10.0.0.5:8080`. */
  readonly address: string
  readonly instance: Instance
  /** Call this if the request failed, so that the next ones use other instances for a while. */
  readonly failed: () => void
}

export type ChangeListener = (instances: readonly Instance[]) => void

export interface ServiceOptions {
  readonly watches: SharedWatches
  readonly balancer: Balancer
  readonly clock: Clock
  readonly log: Logger
  /** How long the first list may take. */
  readonly timeoutMs: number
  /** Ends the watches. */
  readonly closing: AbortSignal
}

/**
 * Follows the service from the first call on. While no registry answers, the last list stays in
 * use.
 */
export class Service {
  readonly name: string
  readonly #options: ServiceOptions
  readonly #listeners = new Set<ChangeListener>()
  #instances: ReadonlyMap<string, Instance> = new Map()
  #isListed = false
  /** Resolves with the first list; undefined while the service is not followed. */
  #following: Promise<void> | undefined

  constructor(name: string, options: ServiceOptions) {
    this.name = name
    this.#options = options
  }

  /** All registered instances, whatever their status. */
  async instances(): Promise<readonly Instance[]> {
    await this.#listed()
    return [...this.#instances.values()]
  }

  /**
   * Chooses an instance that is up: near, by weight, and not one that has just failed. Throws
   * `service_not_found` if there is none.
   */
  async pick(): Promise<Picked> {
    await this.#listed()
    const { balancer, clock } = this.#options
    const instance = balancer.choose(this.#instances.values(), clock.monotonicMs())
    const [address] = instance?.addresses ?? []
    if (instance === undefined || address === undefined) throw this.#noneUp()
    return {
      address,
      instance,
      failed: () => {
        balancer.failed(instance, clock.monotonicMs())
      },
    }
  }

  /**
   * Like the global `fetch`, with a path on an instance of the service. If an instance cannot be
   * reached or answers 502, 503 or 504, a request that may be repeated goes to another one.
   */
  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const isRepeatable =
      REPEATABLE.has(init.method?.toUpperCase() ?? 'GET') && !(init.body instanceof ReadableStream)
    for (let attempt = 1; ; attempt += 1) {
      const isLast = !isRepeatable || attempt === ATTEMPTS_MAX
      const { address, instance, failed } = await this.pick()
      try {
        const response = await fetch(address.replace(/\/$/, '') + path.replace(/^\/?/, '/'), init)
        if (!BROKEN_STATUS.has(response.status)) {
          this.#options.balancer.worked(instance)
          return response
        }
        failed()
        if (isLast) return response
        await response.body?.cancel()
      } catch (error) {
        if (init.signal?.aborted === true) throw error
        failed()
        if (isLast) throw error
      }
    }
  }

  /**
   * Calls `listener` with all instances, first with the current ones and then after each change.
   * Returns a function that ends this.
   */
  on(_event: 'change', listener: ChangeListener): () => void {
    this.#listeners.add(listener)
    const isListed = this.#isListed
    const following = this.#follow().then(() => {
      if (isListed && this.#listeners.has(listener)) this.#call(listener)
    })
    following.catch((error: unknown) => {
      this.#report(error, 'cannot follow a service')
    })
    return () => {
      this.#listeners.delete(listener)
    }
  }

  async #listed(): Promise<void> {
    const { clock, timeoutMs } = this.#options
    const limit = new LinkedSignal()
    const message = `No registry server returned the instances of "${this.name}" within ${timeoutMs} ms.`
    limit.limit(clock, timeoutMs, new RegistryError('unavailable', message))
    try {
      await limit.race(this.#follow())
    } finally {
      limit.release()
    }
  }

  #follow(): Promise<void> {
    this.#following ??= new Promise((resolve, reject) => {
      this.#watch(resolve).then(reject, (error: unknown) => {
        // The next call tries again. After the end, the last list stays in use.
        if (!this.#options.closing.aborted) this.#following = undefined
        reject(error)
      })
    })
    return this.#following
  }

  async #watch(onListed: () => void): Promise<void> {
    await this.#options.watches.follow({
      service: this.name,
      known: () => this.#instances.values(),
      take: (event) => {
        this.#instances = after(this.#instances, event)
        this.#isListed = true
        onListed()
        for (const listener of this.#listeners) this.#call(listener)
      },
    })
    throw new RegistryError('unavailable', 'This client was closed.')
  }

  #call(listener: ChangeListener): void {
    try {
      listener([...this.#instances.values()])
    } catch (error) {
      this.#report(error, 'a listener for changes of a service threw an error')
    }
  }

  #report(error: unknown, message: string): void {
    const reason = error instanceof Error ? error.message : String(error)
    this.#options.log.error({ service: this.name, reason }, message)
  }

  #noneUp(): RegistryError {
    const count = this.#instances.size
    const found = count === 0 ? 'is registered' : `of ${count} is up`
    const message = `No instance of "${this.name}" ${found}; "rollcall explain ${this.name}" shows why.`
    return new RegistryError('service_not_found', message, { details: { service: this.name } })
  }
}

function after(
  known: ReadonlyMap<string, Instance>,
  event: ServiceEvent,
): ReadonlyMap<string, Instance> {
  if (event.kind === 'snapshot') {
    return new Map(event.data.instances.map((each) => [placeOf(each), each]))
  }
  const next = new Map(known)
  for (const place of event.data.removed) next.delete(placeOf(place))
  for (const instance of event.data.upserted) next.set(placeOf(instance), instance)
  return next
}
