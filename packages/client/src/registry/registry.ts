/**
 * What a service needs of the registry: to register itself, and to find others.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { LinkedSignal } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { Filters, Where } from '../paths.ts'
import type { LeadOptions, OwnLead } from '../lead.ts'
import type { OwnLock, WithLockOptions } from '../with-lock.ts'
import type { WorkOptions } from '../work/work.ts'
import {
  Registrations,
  type Registered,
  type RegisterOptions,
  type RegistrationsOptions,
} from './registrations.ts'
import type { Service } from './service.ts'
import { Services } from './services.ts'

export interface RegistryParts extends Where, RegistrationsOptions {
  readonly spillBelow?: number | undefined
  /** Called with the first registration or work in a group; disposed with the registry. */
  readonly signOffWith: (signOff: () => Promise<void>) => Disposable
}

/** `client` has all other calls: keys, leases, namespaces, resources. */
export class Registry implements AsyncDisposable {
  readonly client: RollcallClient
  readonly #parts: RegistryParts
  readonly #registrations: Registrations
  readonly #services: Services
  /** Aborts when this process leaves its worker groups. */
  readonly #leaving = new AbortController()
  readonly #working = new Set<Promise<void>>()
  #signOff: Disposable | undefined

  constructor(parts: RegistryParts) {
    this.client = parts.client
    this.#parts = parts
    this.#registrations = new Registrations(parts)
    this.#services = new Services(parts)
  }

  /**
   * Registers an instance of a service, and renews it until this process ends. Throws if the
   * registry refuses it.
   */
  async register(service: string, options: RegisterOptions): Promise<Registered> {
    this.#begin()
    const { env, zone } = this.#parts
    const where = { ...(env !== undefined && { env }), ...(zone !== undefined && { zone }) }
    return await this.#registrations.add(service, { ...where, ...options })
  }

  /** Follows a service. Services with the same filters share their connections. */
  service(name: string, filters: Filters = {}): Service {
    return this.#services.get(name, filters)
  }

  /** Runs `work` while this process holds a lock. See `RollcallClient.withLock`. */
  withLock<T>(
    name: string,
    work: (lock: OwnLock) => Promise<T> | T,
    options: WithLockOptions = {},
  ): Promise<T> {
    return this.client.withLock(name, work, options)
  }

  /** Runs `work` while this process leads an election. See `RollcallClient.lead`. */
  lead<T>(
    name: string,
    work: (lead: OwnLead) => Promise<T> | T,
    options: LeadOptions = {},
  ): Promise<T> {
    return this.client.lead(name, work, options)
  }

  /**
   * Works on the shards of a worker group, and leaves it when this process ends or the registry is
   * closed. See `RollcallClient.work`.
   */
  async work(group: string, options: WorkOptions): Promise<void> {
    this.#begin()
    const stop = new LinkedSignal(options.signal, this.#leaving.signal)
    const working = this.client.work(group, { ...options, signal: stop.signal })
    this.#working.add(working)
    try {
      await working
    } finally {
      this.#working.delete(working)
      stop.release()
    }
  }

  /**
   * Cancels the registrations of this process, leaves its worker groups after the work has ended, and
   * closes all connections. Safe to repeat.
   */
  async close(): Promise<void> {
    await this.#leave()
    await this.client.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** From now on, the end of this process must be reported. */
  #begin(): void {
    if (this.#services.isClosed) {
      throw new RegistryError('unavailable', 'This client was closed.')
    }
    this.#signOff ??= this.#parts.signOffWith(() => this.#leave())
  }

  /**
   * Cancels the registrations, leaves the worker groups and ends the watches, which would keep the
   * process running. Requests in progress can still use `client` and the last list of each service.
   */
  async #leave(): Promise<void> {
    this.#signOff?.[Symbol.dispose]()
    this.#services.close()
    this.#leaving.abort()
    await Promise.all([
      this.#registrations[Symbol.asyncDispose](),
      Promise.allSettled(this.#working),
    ])
  }
}
