/**
 * The client-side view of one service: it keeps the instances up to date, and chooses an instance
 * for each request.
 *
 * @module
 */

import {
  reachableAddresses,
  RegistryError,
  statedMachine,
  zoneAndIdOf,
  type Instance,
  type SiteChoice,
} from '@rollcall/protocol'
import { isError, LinkedSignal, messageOf, type ClockAndLog } from '@rollcall/runtime'
import { callListener } from '../call-listener.ts'
import { shortReason } from '../http/unanswered.ts'
import type { Balancer } from './balancer.ts'
import { hasStream, httpAddress, isRepeatable, type Attempt } from './http-attempt.ts'
import type { ServiceEvent, SharedWatches } from './shared-watches.ts'

const ATTEMPTS_MAX = 3
/** These statuses mean that the instance or the route to it is broken, not the request. */
const BROKEN_STATUS = new Set([502, 503, 504])
/** Listeners of these events expect an error. Other misnamed listeners work as those of `change`. */
const ERROR_EVENTS = new Set(['error', 'problem'])

/** An instance that was chosen for a request. */
export interface Picked {
  /** The instance's first address that this machine can use, such as `http://10.0.0.5:8080`. */
  readonly address: string
  readonly instance: Instance
  /** Call this if the request failed, so that later requests use other instances for a while. */
  readonly failed: () => void
}

export type ChangeListener = (instances: readonly Instance[]) => void

export interface ServiceOptions extends ClockAndLog {
  readonly watches: SharedWatches
  readonly balancer: Balancer
  /** How long to wait for the first list of instances. */
  readonly timeoutMs: number
  /** The hostname of this machine. Undefined in a browser, which gets all addresses. */
  readonly hostname?: string
  /** Ends the watches. */
  readonly closing: AbortSignal
  /** Sends one request to an instance. */
  readonly attempt: (url: string, init: RequestInit) => Promise<Attempt>
}

/**
 * The instances of one service. The first call starts a watch, which keeps them up to date. While
 * the registry is unreachable, the last list stays in use.
 */
export class Service {
  readonly name: string
  readonly #options: ServiceOptions
  readonly #listeners = new Set<ChangeListener>()
  #instances: ReadonlyMap<string, Instance> = new Map()
  #sites: SiteChoice | undefined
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
   * Chooses an instance that is up. Prefers nearby instances, respects weights, and avoids
   * instances that have just failed. Throws `service_not_found` if no instance is usable.
   */
  async pick(): Promise<Picked> {
    await this.#listed()
    const { balancer, clock } = this.#options
    const { address, instance } = this.#choose(([first]) => first, [])
    const pickedMs = clock.monotonicMs()
    return {
      address,
      instance,
      failed: () => {
        balancer.failed(instance, pickedMs, clock.monotonicMs())
      },
    }
  }

  /**
   * Like the global `fetch`, but sends the request to `path` on an instance of the service.
   *
   * If no connection could be made, tries another instance. An idempotent request is also retried
   * after a broken connection, and after 502, 503 or 504. A request with a stream as its body is
   * never retried. After a network failure, the `TypeError` names the instances that were tried.
   */
  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const calledMs = this.#options.clock.monotonicMs()
    await this.#listed(init.signal ?? undefined)
    const tried: Instance[] = []
    const outcomes: string[] = []
    for (;;) {
      init.signal?.throwIfAborted()
      const { address, instance } = this.#choose(httpAddress, tried)
      tried.push(instance)
      const url = address.replace(/\/$/, '') + path.replace(/^\/?/, '/')
      const attempt = await this.#send(instance, { url, init, calledMs })
      const isLast = tried.length === ATTEMPTS_MAX || !mayRetry(attempt, init)
      const tell = (outcome: string | number) =>
        outcomes.push(`"${instance.id}" at ${address} (${outcome})`)
      if (attempt.kind === 'answered') {
        if (isLast) return attempt.response
        tell(attempt.response.status)
        // The body of an answer that is discarded may be broken too.
        await attempt.response.body?.cancel().catch(() => {})
      } else {
        tell(shortReason(attempt.error))
        if (isLast) throw errorOf(attempt, this.name, outcomes)
      }
    }
  }

  /**
   * Calls `listener` with all instances, first with the current ones and then after each change.
   * Returns a function that removes the listener.
   */
  on(event: 'change', listener: ChangeListener): () => void
  on(event: string, listener: ChangeListener): () => void {
    if (event !== 'change') {
      const reason = `A service has only the event "change", not "${event}". Its errors go to the log.`
      this.#options.log.warn({ service: this.name, reason }, 'a listener has an unknown event')
      if (ERROR_EVENTS.has(event)) return () => {}
    }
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

  #choose(among: AddressChoice, tried: readonly Instance[]): Omit<Picked, 'failed'> {
    const { balancer, clock, hostname } = this.#options
    const addressOf = (instance: Instance): string | undefined => {
      const isElsewhere = (): boolean =>
        hostname !== undefined && (statedMachine(instance) ?? hostname) !== hostname
      return among(reachableAddresses(instance.addresses, isElsewhere))
    }
    const addressed = [...this.#instances.values()].filter((each) => addressOf(each) !== undefined)
    const instance = balancer.choose(addressed, clock.monotonicMs(), { tried, sites: this.#sites })
    const address = instance && addressOf(instance)
    if (instance === undefined || address === undefined) throw this.#noneUsable(among, addressed)
    return { address, instance }
  }

  /** Makes one attempt, and reports its outcome to the balancer. */
  async #send(instance: Instance, { url, init, calledMs }: Outgoing): Promise<Attempt> {
    const { balancer, clock, attempt: send } = this.#options
    const startedMs = clock.monotonicMs()
    const endTrial = balancer.trying(instance)
    const attempt = await send(url, init)
    endTrial()
    const nowMs = clock.monotonicMs()
    // An instance is not to blame for a timeout that was mostly used up before its turn.
    const wasLate = attempt.kind === 'timed_out' && startedMs - calledMs > nowMs - startedMs
    if (attempt.kind === 'withdrawn' || wasLate) return attempt
    if (isFailure(attempt)) balancer.failed(instance, startedMs, nowMs)
    else balancer.worked(instance, startedMs)
    return attempt
  }

  async #listed(signal?: AbortSignal): Promise<void> {
    const { clock, timeoutMs } = this.#options
    const limit = new LinkedSignal(signal)
    const message = `No registry server returned the instances of "${this.name}" within ${timeoutMs} ms.`
    limit.limit(clock, timeoutMs, new RegistryError('unavailable', message))
    try {
      await limit.race(this.#follow())
    } catch (error) {
      signal?.throwIfAborted()
      throw error
    } finally {
      limit.release()
    }
  }

  #follow(): Promise<void> {
    this.#following ??= new Promise((resolve, reject) => {
      let isResolved = false
      const onListed = () => {
        isResolved = true
        resolve()
      }
      this.#watch(onListed).then(reject, (error: unknown) => {
        reject(error)
        // After a close, the last list stays in use. Otherwise the next call tries again.
        if (this.#options.closing.aborted) return
        this.#following = undefined
        if (isResolved) this.#report(error, 'cannot follow a service')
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
        // A node that has just started may not know the other sites yet.
        this.#sites = event.data.sites ?? this.#sites
        this.#isListed = true
        onListed()
        for (const listener of this.#listeners) this.#call(listener)
      },
    })
    throw new RegistryError('unavailable', 'This client was closed.')
  }

  #call(listener: ChangeListener): void {
    callListener(listener, [...this.#instances.values()], (error) => {
      this.#report(error, 'a listener for changes of a service threw an error')
    })
  }

  #report(error: unknown, message: string): void {
    this.#options.log.error({ service: this.name, reason: messageOf(error) }, message)
  }

  #noneUsable(among: AddressChoice, addressed: readonly Instance[]): RegistryError {
    const { name } = this
    const count = this.#instances.size
    const isUp = ({ status }: Instance): boolean => status === 'up'
    // An instance that is up and has an address is missing from the offer only because of its site.
    const isElsewhere = addressed.some(isUp)
    const where = isElsewhere ? ' at this site' : ''
    const found = count === 0 ? 'is registered' : `of ${count} is up${where}`
    const ups = isElsewhere ? [] : [...this.#instances.values()].filter(isUp)
    const details = { service: name }
    const hidden = ups.find(({ addresses }) => among(addresses) !== undefined)
    if (hidden) {
      const why = `"${hidden.id}" listens at ${among(hidden.addresses)}, which only its own machine "${statedMachine(hidden)}" can reach`
      const message = `No instance of "${name}" that is up can be reached from this machine; ${why}. Let the program listen on all addresses, and register the address of a network interface.`
      return new RegistryError('service_not_found', message, { details })
    }
    const [up] = ups
    const message = up
      ? `No instance of "${name}" that is up has an address for this call; "${up.id}" has ${up.addresses.join(', ') || 'none'}. Register one such as http://10.0.0.5:8080.`
      : `No instance of "${name}" ${found}; "rollcall explain ${name}" shows why.`
    return new RegistryError('service_not_found', message, { details })
  }
}

type AddressChoice = (addresses: readonly string[]) => string | undefined

interface Outgoing {
  readonly url: string
  readonly init: RequestInit
  /** When the caller made the request, monotonic. */
  readonly calledMs: number
}

/**
 * Adds the instances that were tried to a network error, and keeps its type and cause. Other
 * errors, such as an abort reason, are returned unchanged.
 */
function errorOf(
  { kind, error }: Exclude<Attempt, { kind: 'answered' }>,
  service: string,
  outcomes: readonly string[],
): unknown {
  const isOfNetwork = kind === 'unsent' || kind === 'broken'
  if (!isOfNetwork || !isError(error) || error.name !== 'TypeError') return error
  const tried = [...new Set(outcomes)].join(', ')
  // Keep the original message, because programs may match it, such as "fetch failed".
  const message = `${error.message}: no instance of "${service}" served the request; tried ${tried}.`
  return new TypeError(message, { cause: error.cause ?? error })
}

function isFailure(attempt: Attempt): boolean {
  return attempt.kind !== 'answered' || BROKEN_STATUS.has(attempt.response.status)
}

function mayRetry(attempt: Attempt, init: RequestInit): boolean {
  if (attempt.kind === 'withdrawn' || attempt.kind === 'timed_out' || hasStream(init)) return false
  return attempt.kind === 'unsent' || (isFailure(attempt) && isRepeatable(init))
}

function after(
  known: ReadonlyMap<string, Instance>,
  event: ServiceEvent,
): ReadonlyMap<string, Instance> {
  if (event.kind === 'snapshot') {
    return new Map(event.data.instances.map((each) => [zoneAndIdOf(each), each]))
  }
  const next = new Map(known)
  for (const place of event.data.removed) next.delete(zoneAndIdOf(place))
  for (const instance of event.data.upserted) next.set(zoneAndIdOf(instance), instance)
  return next
}
