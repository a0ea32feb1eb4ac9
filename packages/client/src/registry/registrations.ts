/**
 * The instances that this process has registered.
 *
 * @module
 */

import {
  ADDRESS_PATTERN,
  RegistryError,
  hasCode,
  invalidArgument,
  type RegisterBody,
} from '@rollcall/protocol'
import { start, type Clock, type Logger, type Random, type Running } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import type { Where } from '../paths.ts'
import { Registrar } from '../registrar.ts'
import type { Registration } from '../registration-table.ts'
import { checkName, checkOptions } from './check-options.ts'

const ADDRESS = new RegExp(ADDRESS_PATTERN)

/** The content of an instance that may change while it is registered. */
export type UpdateOptions = Omit<RegisterBody, 'addresses' | 'session'>

export interface RegisterOptions extends UpdateOptions, Where {
  /** The port on which the service listens; required without `address`. */
  readonly port?: number
  /** `scheme://host:port`, or several. Default: `http`, the address of this machine, and `port`. */
  readonly address?: string | readonly string[]
  /** Default: the hostname and the port. */
  readonly id?: string
}

const UPDATE_OPTIONS = [
  'version',
  'weight',
  'tags',
  'metadata',
  'status',
  'statusReason',
  'ttlMs',
  'hostname',
] as const satisfies readonly (keyof UpdateOptions)[]

const OPTIONS = [
  'port',
  'address',
  'id',
  'env',
  'zone',
  ...UPDATE_OPTIONS,
] as const satisfies readonly (keyof RegisterOptions)[]

/** The facts of this machine that registrations contain by default. */
export interface Host {
  readonly hostname: string
  /** The address that other machines can use, in brackets if it is IPv6. */
  readonly address: string
}

export interface RegistrationsOptions {
  readonly client: RollcallClient
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  /** How long a call waits for a server. */
  readonly timeoutMs: number
  readonly host: () => Promise<Host>
}

/** An instance that stays registered until it is cancelled or the registry is closed. */
export interface Registered extends AsyncDisposable {
  readonly service: string
  readonly id: string
  /**
   * Changes the named options, such as `status` or `metadata`. If the registry refuses them, throws
   * and keeps the instance as it was.
   */
  update(options: UpdateOptions): Promise<void>
  /** Signs off. */
  cancel(): Promise<void>
}

export class Registrations implements AsyncDisposable {
  readonly #options: RegistrationsOptions
  readonly #registrar: Registrar
  /** The refusals of registrations whose callers wait. */
  readonly #refusals = new Map<Registration, RegistryError | undefined>()
  #running: Running | undefined

  constructor(options: RegistrationsOptions) {
    this.#options = options
    const { client, clock, random, log } = options
    this.#registrar = new Registrar({
      client,
      clock,
      random,
      log,
      onLost: (registration, error) => {
        this.#lost(registration, error)
      },
    })
  }

  /**
   * Resolves when a server has confirmed the instance. Throws if one refuses it. If no server answers
   * in time, resolves as well, since a service should start without its registry; the registration
   * follows later.
   */
  async add(service: string, options: RegisterOptions): Promise<Registered> {
    checkOptions('register()', options, OPTIONS)
    let registration = registrationOf(service, options, await this.#options.host())
    const { id } = registration
    await this.#put(registration)
    let accepted = registration
    let isCancelled = false
    const cancel = async () => {
      isCancelled = true
      this.#registrar.remove(registration)
      await this.#settled()
    }
    return {
      service,
      id,
      update: async (options) => {
        checkOptions('update()', options, UPDATE_OPTIONS)
        if (isCancelled) throw cancelled(registration)
        const changed = { ...registration, body: { ...registration.body, ...options } }
        registration = changed
        try {
          await this.#put(changed)
          accepted = changed
        } catch (error) {
          registration = accepted
          // The registrar no longer renews what was refused.
          if (!isCancelled && !hasCode(error, 'superseded')) this.#registrar.put(accepted)
          throw error
        }
      },
      cancel,
      [Symbol.asyncDispose]: cancel,
    }
  }

  /** Cancels all instances, within 3 s. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running?.[Symbol.asyncDispose]()
  }

  async #put(registration: Registration): Promise<void> {
    this.#running ??= start(this.#registrar)
    this.#refusals.set(registration, undefined)
    try {
      this.#registrar.put(registration)
      if (!(await this.#settled())) {
        const { service, id } = registration
        this.#options.log.warn(
          { service, id },
          'no registry answers; the instance is registered later',
        )
      }
      const refusal = this.#refusals.get(registration)
      if (refusal) throw refusal
    } finally {
      this.#refusals.delete(registration)
    }
  }

  /** Returns false if no server has answered in time. */
  async #settled(): Promise<boolean> {
    const { clock, timeoutMs } = this.#options
    const stop = new AbortController()
    const settled = this.#registrar.settled().then(() => true)
    const late = clock.sleep(timeoutMs, stop.signal).then(() => false)
    try {
      return await Promise.race([settled, late])
    } finally {
      stop.abort()
    }
  }

  #lost(registration: Registration, error: RegistryError): void {
    if (this.#refusals.has(registration)) {
      this.#refusals.set(registration, error)
      return
    }
    const { service, id } = registration
    this.#options.log.error(
      { service, id, reason: error.message },
      'an instance is no longer registered',
    )
  }
}

function cancelled({ service, id }: Registration): RegistryError {
  const message = `Instance "${id}" of "${service}" was cancelled. Call register() again.`
  return new RegistryError('instance_not_found', message, { details: { service, id } })
}

function registrationOf(service: string, options: RegisterOptions, host: Host): Registration {
  const { port, address, id, env, zone, ...rest } = options
  checkName('service name', service)
  if (id !== undefined) checkName('id', id)
  if (port !== undefined && !(Number.isInteger(port) && port > 0 && port < 65_536)) {
    throw invalidArgument(`"port" must be a number from 1 to 65535, not ${JSON.stringify(port)}.`)
  }
  if (port === undefined && address === undefined) {
    throw invalidArgument(`register("${service}") needs a "port" or an "address".`)
  }
  const addresses = address === undefined ? [`http://${host.address}:${port}`] : [address].flat()
  for (const each of addresses) checkAddress(each)
  const suffix = port ?? /:(\d+)(\/|$)/.exec(addresses[0] ?? '')?.[1]
  return {
    service,
    id: id ?? [host.hostname, suffix].filter((part) => part !== undefined).join(':'),
    ...(env !== undefined && { env }),
    ...(zone !== undefined && { zone }),
    body: { hostname: host.hostname, ...rest, addresses },
  }
}

function checkAddress(address: string): void {
  if (ADDRESS.test(address)) return
  throw invalidArgument(
    `${JSON.stringify(address)} is not a valid address. Use scheme://host:port, such as http://10.0.0.5:8080.`,
  )
}
