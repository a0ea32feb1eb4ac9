/**
 * The high-level API, with which a service registers itself and discovers other services.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { within } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { LeadOptions, OwnLead } from '../coordination/lead.ts'
import type { OwnLock, WithLockOptions } from '../coordination/with-lock.ts'
import { defined, type Filters, type Where } from '../http/paths.ts'
import { Setting, type SettingOptions } from '../kv/setting.ts'
import { only, warnAboutUnknown, type KnownOf } from '../options/unknown-options.ts'
import type { PendingCancel } from '../registrar/registrar-state.ts'
import type { WorkOptions } from '../work/work.ts'
import { attemptInNode } from './http-attempt.ts'
import {
  RegisteredInstances,
  type Registered,
  type RegisterOptions,
  type RegisteredInstancesOptions,
} from './registered-instances.ts'
import type { Service } from './service.ts'
import { Services } from './services.ts'
import type { SignOff } from './sign-off.ts'

/**
 * Limits how long a failed `withLock` waits for the sign-off. The sign-off may itself be waiting
 * for the caller of `withLock`, if that caller is a leader or holds another lock.
 */
const SIGN_OFF_WAIT_MS = 2_000

const OF_SETTING: KnownOf<SettingOptions<unknown>> = only('default', 'parse', 'signal')

export interface RegistryParts extends Where, RegisteredInstancesOptions {
  readonly spillBelow?: number | undefined
  /** The hostname of this machine. */
  readonly hostname?: string
  /**
   * Installs the sign-off handlers. Called at the first `register`, `withLock`, `lead` or `work`.
   * The result is disposed when the registry is closed.
   */
  readonly signOffWith: (
    signOff: () => Promise<void>,
    uncancelled: () => readonly PendingCancel[],
  ) => SignOff
}

/**
 * Registers and discovers services. Use `client` for all other calls: keys, leases, namespaces,
 * resources.
 */
export class Registry implements AsyncDisposable {
  readonly client: RollcallClient
  readonly #parts: RegistryParts
  readonly #registered: RegisteredInstances
  readonly #services: Services
  #signOff: SignOff | undefined

  constructor(parts: RegistryParts) {
    this.client = parts.client
    this.#parts = parts
    this.#registered = new RegisteredInstances(parts)
    this.#services = new Services({ ...parts, attempt: attemptInNode })
  }

  /**
   * Registers an instance of a service, and renews it until this process exits. Throws if the
   * registry rejects the instance.
   */
  async register(service: string, options: RegisterOptions): Promise<Registered> {
    this.#begin()
    const all = { ...defined(this.#parts), ...options }
    const registered = await this.#registered.add(service, all)
    // A persistent instance is usually another program, such as a database.
    if (all.persistent !== true) this.client.ownServices.add(service, all.env)
    return registered
  }

  /** Watches a service. Services with the same filters share their connections. */
  service(name: string, filters: Filters = {}): Service {
    return this.#services.get(name, filters)
  }

  /**
   * Watches a key with a JSON value, and resolves once the value has been read.
   *
   * Without a `default`, throws if the key is missing or invalid, or if no registry answers in
   * time. If the registry rejects the request, throws even with a `default`.
   */
  setting<T = unknown>(key: string, options: SettingOptions<T> = {}): Promise<Setting<T>> {
    const { clock, log, timeoutMs } = this.#parts
    warnAboutUnknown(options, { call: 'setting()', known: OF_SETTING, log })
    const { closing } = this.#services
    return Setting.open(key, options, { kv: this.client.kv, clock, log, timeoutMs, closing })
  }

  /** Runs `work` while this process holds a lock. See `RollcallClient.withLock`. */
  async withLock<T>(
    name: string,
    work: (lock: OwnLock) => Promise<T> | T,
    options: WithLockOptions = {},
  ): Promise<T> {
    // Requests in progress may need a lock after the sign-off.
    if (!this.#services.isClosed) this.#begin()
    try {
      return await this.client.withLock(name, work, options)
    } catch (error) {
      // If uncaught, the error would terminate the process before it has signed off.
      const signedOff = this.#signOff?.settled() ?? Promise.resolve()
      await within(signedOff, { clock: this.#parts.clock, ms: SIGN_OFF_WAIT_MS }).catch(() => {})
      throw error
    }
  }

  /** Runs `work` while this process leads an election. See `RollcallClient.lead`. */
  async lead<T>(
    name: string,
    work: (lead: OwnLead) => Promise<T> | T,
    options: LeadOptions = {},
  ): Promise<T | undefined> {
    this.#begin()
    return await this.client.lead(name, work, options)
  }

  /**
   * Works on the shards of a worker group, and leaves the group when this process exits or the
   * registry is closed. See `RollcallClient.work`.
   */
  async work(group: string, options: WorkOptions): Promise<void> {
    this.#begin()
    await this.client.work(group, { graceMs: Infinity, ...options })
  }

  /**
   * Cancels the registrations of this process, hands over its locks, leaderships and shards once
   * their work has stopped, and closes all connections. Safe to repeat.
   */
  async close(): Promise<void> {
    await this.#leave()
    await this.client.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /**
   * Installs the sign-off handlers, because from now on the registry must learn of this process's
   * exit.
   */
  #begin(): void {
    if (this.#services.isClosed) {
      throw new RegistryError('unavailable', 'This client was closed.')
    }
    this.#signOff ??= this.#parts.signOffWith(
      () => this.#leave(),
      () => this.#registered.uncancelled,
    )
  }

  /**
   * Cancels the registrations, hands over, and ends the watches, which would keep the process
   * running. Requests in progress can still use `client` and the last lists and settings.
   */
  async #leave(): Promise<void> {
    this.#services.close()
    await Promise.all([this.#registered[Symbol.asyncDispose](), this.client.handOver()])
    this.#signOff?.[Symbol.dispose]()
  }
}
