/**
 * Implements `registry.register()`: checks its options, waits for the first answer, and returns a
 * handle. `IdClaim` keeps the id of each instance.
 *
 * @module
 */

import {
  ADDRESS_PATTERN,
  RegistryError,
  checkPorts,
  invalidArgument,
  type RegisterBody,
} from '@rollcall/protocol'
import { start, within, type RunningActor } from '@rollcall/runtime'
import { unlessAbsent } from '../catalog/catalog-calls.ts'
import { defined, type Where } from '../http/paths.ts'
import { only, type KnownOf } from '../options/unknown-options.ts'
import type { Body, PendingCancel } from '../registrar/registrar-state.ts'
import { idsWithPort } from '../self-registration/defaults.ts'
import type { Host } from '../self-registration/host.ts'
import type { IdClaim, IdClaimOptions } from '../self-registration/id-claim.ts'
import { IdClaims, type IdClaimsOptions } from '../self-registration/id-claims.ts'
import { endpointOf } from '../self-registration/own-port.ts'
import { registerPersistent } from '../self-registration/persistent.ts'
import { checkNames, checkOptions } from './check-options.ts'

const ADDRESS = new RegExp(ADDRESS_PATTERN)

/** The content of an instance that may change while it is registered. */
export type UpdateOptions = Omit<
  RegisterBody,
  'addresses' | 'session' | 'discovery' | keyof PersistentOptions
>

type PersistentOptions = Pick<RegisterBody, 'persistent' | 'checks' | 'removeAfterDownMs'>

export interface RegisterOptions extends UpdateOptions, PersistentOptions, Where {
  /** The port on which the service listens; required without `address`. */
  readonly port?: number
  /**
   * The instance's address as `scheme://host:port`, or several addresses. Default:
   * `http://HOST:PORT`, where `HOST` is the address of this machine at which `port` answers.
   */
  readonly address?: string | readonly string[]
  /**
   * The instance id. Default: the hostname and the port. For a persistent instance without `port`,
   * the default is the host and port of the first address.
   */
  readonly id?: string
}

const UPDATE_OPTIONS: KnownOf<UpdateOptions> = only(
  'version',
  'weight',
  'tags',
  'metadata',
  'status',
  'statusReason',
  'ttlMs',
  'hostname',
)

const OPTIONS: KnownOf<RegisterOptions> = only(
  'port',
  'address',
  'id',
  'env',
  'zone',
  'persistent',
  'checks',
  'removeAfterDownMs',
  ...UPDATE_OPTIONS.names,
)

export interface RegisteredInstancesOptions extends IdClaimsOptions {
  /** How long a call waits for a server. */
  readonly timeoutMs: number
  readonly host: () => Promise<Host>
}

/**
 * A registered instance. It stays registered until it is cancelled. An instance that is not
 * persistent is also cancelled when the `Registry` is closed.
 */
export interface Registered extends AsyncDisposable {
  readonly service: string
  /** The instance id. A default id changes if another instance takes it. */
  readonly id: string
  /**
   * Changes the given options, such as `status` or `metadata`. If the registry rejects them, throws
   * and leaves the instance unchanged.
   */
  update(options: UpdateOptions): Promise<void>
  /** Cancels (deregisters) the instance. */
  cancel(): Promise<void>
}

export class RegisteredInstances implements AsyncDisposable {
  readonly #options: RegisteredInstancesOptions
  readonly #claims: IdClaims
  /**
   * For each body whose caller is waiting, the error with which the registry rejected it, if any.
   */
  readonly #refusals = new Map<Body, RegistryError | undefined>()
  #running: RunningActor | undefined

  constructor(options: RegisteredInstancesOptions) {
    this.#options = options
    this.#claims = new IdClaims(options)
  }

  /** @internal */
  get uncancelled(): readonly PendingCancel[] {
    return this.#claims.uncancelled
  }

  /**
   * Resolves when a server has confirmed the instance, and throws if a server rejects it. Also
   * resolves if no server answers in time, because a service should be able to start without its
   * registry. The instance is then registered later.
   */
  async add(service: string, options: RegisterOptions): Promise<Registered> {
    checkRegistration(service, options)
    if (options.persistent === true) return await this.#addPersistent(service, options)
    // Before the first await, so that a close during the next lines also ends this instance.
    this.#running ??= start(this.#claims)
    const { port, address, id, env, zone, ...rest } = options
    const { clock, log } = this.#options
    const host = await this.#options.host()
    const given = [address ?? []].flat()
    const endpoint = endpointOf(given, address === undefined ? port : undefined, { host, log })
    const own = endpoint.port
    const found = await own?.find()
    const addresses = own ? [found ?? own.onCard] : given
    const ids =
      id === undefined ? defaultIds(host.hostname, endpoint.addresses[0], port) : ([id] as const)
    const claim = this.#open({ service, ...defined({ env, zone }), ids, ...endpoint })
    const content: Content = { wanted: { hostname: host.hostname, ...rest, addresses } }
    const refusal = await this.#put(service, claim, content.wanted)
    // The claim resolves a conflict with a process that has started at the same time.
    if (refusal && refusal.code !== 'superseded') {
      claim.cancel()
      throw refusal
    }
    if (own && found === undefined) {
      void own.findLater(clock, claim.signal).then((url) => {
        if (url === undefined) return
        content.wanted = { ...content.wanted, addresses: [url] }
        claim.offer(content.wanted, { isReady: true })
      })
    }
    return this.#handleOf(service, claim, content)
  }

  /** Cancels all instances, within 3 s. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running?.[Symbol.asyncDispose]()
  }

  /**
   * Registers a persistent instance. Throws if no server answers, since the request is not retried.
   */
  async #addPersistent(service: string, options: RegisterOptions): Promise<Registered> {
    const { port, address, id, env, zone, ...rest } = options
    const parts = { ...this.#options, host: await this.#options.host() }
    const place = { service, id, env, zone, port: address === undefined ? port : undefined }
    let body: Body = { ...rest, addresses: [address ?? []].flat() }
    const { at } = await registerPersistent({ ...place, body }, parts)
    let isCancelled = false
    const cancel = async () => {
      await unlessAbsent('instance_not_found', parts.client.cancel(at))
      isCancelled = true
    }
    const update = async (changes: UpdateOptions) => {
      checkOptions('update()', changes, UPDATE_OPTIONS)
      if (isCancelled) throw cancelled(service, at.id)
      const changed = changedBy(changes, body)
      await registerPersistent({ ...place, body: changed }, parts)
      body = changed
    }
    return { service, id: at.id, update, cancel, [Symbol.asyncDispose]: cancel }
  }

  #handleOf(service: string, claim: IdClaim, content: Content): Registered {
    let accepted = content.wanted
    const cancel = async () => {
      claim.cancel()
      await this.#settled()
    }
    return {
      service,
      get id() {
        return claim.id
      },
      update: async (options) => {
        checkOptions('update()', options, UPDATE_OPTIONS)
        if (claim.signal.aborted) throw cancelled(service, claim.id)
        const changed = changedBy(options, content.wanted)
        content.wanted = changed
        const refusal = await this.#put(service, claim, changed)
        if (!refusal) {
          accepted = changed
          return
        }
        content.wanted = { ...accepted, addresses: content.wanted.addresses }
        if (refusal.code === 'superseded') claim.offer(content.wanted, { isReady: true })
        else claim.put(content.wanted)
        throw refusal
      },
      cancel,
      [Symbol.asyncDispose]: cancel,
    }
  }

  /**
   * Creates the claim of an instance. If this process has already registered the id, the new claim
   * replaces the earlier claim. But if that claim has other addresses and a second id is available,
   * the new claim takes the second id.
   */
  #open(wanted: Omit<IdClaimOptions, 'onLost'>): IdClaim {
    const { service, ids, addresses } = wanted
    const [id, next] = ids
    const earlier = this.#claims.at({ ...wanted, id })
    if (next !== undefined && earlier?.isAt(addresses) === false) {
      return this.#open({ ...wanted, ids: [next] })
    }
    earlier?.abandon()
    let thrown: RegistryError | undefined
    const claim: IdClaim = this.#claims.add({
      ...wanted,
      onRefused: (sent, error) => {
        if (!this.#refusals.has(sent)) return
        this.#refusals.set(sent, error)
        thrown = error
      },
      onLost: (error) => {
        if (error === thrown) return
        const facts = { service, id: claim.id, reason: error.message }
        this.#options.log.error(facts, 'an instance is no longer registered')
      },
    })
    return claim
  }

  /** Returns the error if the registry refuses the content. */
  async #put(service: string, claim: IdClaim, body: Body): Promise<RegistryError | undefined> {
    if (claim.signal.aborted) return new RegistryError('unavailable', 'This client was closed.')
    this.#refusals.set(body, undefined)
    try {
      claim.put(body)
      if (!(await this.#settled())) {
        const facts = { service, id: claim.id }
        this.#options.log.warn(facts, 'no registry answers; the instance is registered later')
      }
      return this.#refusals.get(body)
    } finally {
      this.#refusals.delete(body)
    }
  }

  /** Returns false if no server has answered in time. */
  async #settled(): Promise<boolean> {
    const { clock, timeoutMs } = this.#options
    const settled = this.#claims.settled().then(() => true)
    return (await within(settled, { clock, ms: timeoutMs })) ?? false
  }
}

/** The latest content of an instance, whether or not a server has confirmed it. */
interface Content {
  wanted: Body
}

/** Applies an update. A new `status` clears the previous `statusReason`. */
function changedBy(options: UpdateOptions, body: Body): Body {
  const { statusReason: _, ...withoutReason } = body
  return { ...(options.status === undefined ? body : withoutReason), ...options }
}

function cancelled(service: string, id: string): RegistryError {
  const message = `Instance "${id}" of "${service}" was cancelled. Call register() again.`
  return new RegistryError('instance_not_found', message, { details: { service, id } })
}

function defaultIds(hostname: string, address?: string, port?: number): IdClaimOptions['ids'] {
  if (address !== undefined) return idsWithPort(hostname, address, port)
  return [port === undefined ? hostname : `${hostname}:${port}`]
}

function checkRegistration(service: string, options: RegisterOptions): void {
  checkOptions('register()', options, OPTIONS)
  const { port, address, id } = options
  checkNames(service, id)
  if (port !== undefined && !(Number.isInteger(port) && port > 0 && port < 65_536)) {
    throw invalidArgument(`"port" must be a number from 1 to 65535, not ${JSON.stringify(port)}.`)
  }
  if (port === undefined && address === undefined) {
    throw invalidArgument(`register("${service}") needs a "port" or an "address".`)
  }
  const addresses = [address ?? []].flat()
  for (const each of addresses) checkAddress(each)
  checkPorts(addresses)
}

function checkAddress(address: string): void {
  if (ADDRESS.test(address)) return
  throw invalidArgument(
    `${JSON.stringify(address)} is not a valid address. Use scheme://host:port, such as http://10.0.0.5:8080.`,
  )
}
