/**
 * The instances that this process has registered.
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
import { start, type Running } from '@rollcall/runtime'
import { unlessAbsent } from '../catalog/absence.ts'
import { machineToName, type Host } from '../listing/host.ts'
import { idsWithPort } from '../listing/ids.ts'
import type { Listing, ListingOptions } from '../listing/listing.ts'
import { Listings, type ListingsOptions } from '../listing/listings.ts'
import { OwnPort } from '../listing/own-port.ts'
import { registerPersistent } from '../listing/persistent.ts'
import type { Where } from '../http/paths.ts'
import type { Registration } from '../registrar/registration-table.ts'
import { checkName, checkOptions } from './check-options.ts'

const ADDRESS = new RegExp(ADDRESS_PATTERN)

type Body = Registration['body']

/** The content of an instance that may change while it is registered. */
export type UpdateOptions = Omit<RegisterBody, 'addresses' | 'session' | keyof PersistentOptions>

type PersistentOptions = Pick<RegisterBody, 'persistent' | 'checks' | 'removeAfterDownMs'>

export interface RegisterOptions extends UpdateOptions, PersistentOptions, Where {
  /** The port on which the service listens; required without `address`. */
  readonly port?: number
  /** `scheme://host:port`, or several. Default: `http`, the address at which `port` answers, and `port`. */
  readonly address?: string | readonly string[]
  /** Default: the hostname and the port. For a persistent `address`, its host and port. */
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
  'persistent',
  'checks',
  'removeAfterDownMs',
  ...UPDATE_OPTIONS,
] as const satisfies readonly (keyof RegisterOptions)[]

export interface RegistrationsOptions extends ListingsOptions {
  /** How long a call waits for a server. */
  readonly timeoutMs: number
  readonly host: () => Promise<Host>
}

/** An instance that stays registered until it is cancelled or, unless persistent, the registry is closed. */
export interface Registered extends AsyncDisposable {
  readonly service: string
  /** A default id changes if another instance takes it. */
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
  readonly #listings: Listings
  /** The refusals of content whose callers wait. */
  readonly #refusals = new Map<Body, RegistryError | undefined>()
  #running: Running | undefined

  constructor(options: RegistrationsOptions) {
    this.#options = options
    this.#listings = new Listings(options)
  }

  /**
   * Resolves when a server has confirmed the instance. Throws if one refuses it. If no server answers
   * in time, resolves as well, since a service should start without its registry; the registration
   * follows later.
   */
  async add(service: string, options: RegisterOptions): Promise<Registered> {
    checkRegistration(service, options)
    if (options.persistent === true) return await this.#addPersistent(service, options)
    // Before the first await, so that a close during the next lines also ends this instance.
    this.#running ??= start(this.#listings)
    const { port, address, id, env, zone, ...rest } = options
    const { clock, log } = this.#options
    const host = await this.#options.host()
    const own =
      address === undefined && port !== undefined ? new OwnPort(port, host, log) : undefined
    const found = await own?.find()
    const addresses = own ? [found ?? own.onCard] : [address ?? []].flat()
    const listing = this.#open({
      service,
      ...(env !== undefined && { env }),
      ...(zone !== undefined && { zone }),
      ids: id === undefined ? defaultIds(host.hostname, own?.onCard ?? addresses[0], port) : [id],
      addresses: own?.urls ?? addresses,
      machine: machineToName(host, own !== undefined),
    })
    const content: Content = { wanted: { hostname: host.hostname, ...rest, addresses } }
    const refusal = await this.#put(service, listing, content.wanted)
    // The listing resolves a conflict with a process that has started at the same time.
    if (refusal && refusal.code !== 'superseded') {
      listing.cancel()
      throw refusal
    }
    if (own && found === undefined) {
      void own.findLater(clock, listing.signal).then((url) => {
        if (url === undefined) return
        content.wanted = { ...content.wanted, addresses: [url] }
        listing.offer(content.wanted, { isReady: true })
      })
    }
    return this.#handleOf(service, listing, content)
  }

  /** Cancels all instances, within 3 s. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running?.[Symbol.asyncDispose]()
  }

  /** Nothing repeats the request, so it throws if no server answers. */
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

  #handleOf(service: string, listing: Listing, content: Content): Registered {
    let accepted = content.wanted
    const cancel = async () => {
      listing.cancel()
      await this.#settled()
    }
    return {
      service,
      get id() {
        return listing.id
      },
      update: async (options) => {
        checkOptions('update()', options, UPDATE_OPTIONS)
        if (listing.signal.aborted) throw cancelled(service, listing.id)
        const changed = changedBy(options, content.wanted)
        content.wanted = changed
        const refusal = await this.#put(service, listing, changed)
        if (!refusal) {
          accepted = changed
          return
        }
        content.wanted = { ...accepted, addresses: content.wanted.addresses }
        if (refusal.code === 'superseded') listing.offer(content.wanted, { isReady: true })
        else listing.put(content.wanted)
        throw refusal
      },
      cancel,
      [Symbol.asyncDispose]: cancel,
    }
  }

  /** Continues an instance of this process, unless that has other addresses and an id is left. */
  #open(wanted: Omit<ListingOptions, 'onLost'>): Listing {
    const { service, ids, addresses } = wanted
    const [id, next] = ids
    const earlier = this.#listings.at({ ...wanted, id })
    if (next !== undefined && earlier?.isAt(addresses) === false) {
      return this.#open({ ...wanted, ids: [next] })
    }
    earlier?.abandon()
    let thrown: RegistryError | undefined
    const listing: Listing = this.#listings.add({
      ...wanted,
      onRefused: (sent, error) => {
        if (!this.#refusals.has(sent)) return
        this.#refusals.set(sent, error)
        thrown = error
      },
      onLost: (error) => {
        if (error === thrown) return
        const facts = { service, id: listing.id, reason: error.message }
        this.#options.log.error(facts, 'an instance is no longer registered')
      },
    })
    return listing
  }

  /** Returns the error if the registry refuses the content. */
  async #put(service: string, listing: Listing, body: Body): Promise<RegistryError | undefined> {
    if (listing.signal.aborted) return new RegistryError('unavailable', 'This client was closed.')
    this.#refusals.set(body, undefined)
    try {
      listing.put(body)
      if (!(await this.#settled())) {
        const facts = { service, id: listing.id }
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
    const stop = new AbortController()
    const settled = this.#listings.settled().then(() => true)
    const late = clock.sleep(timeoutMs, stop.signal).then(() => false)
    try {
      return await Promise.race([settled, late])
    } finally {
      stop.abort()
    }
  }
}

/** The latest content of an instance, whether or not a server has confirmed it. */
interface Content {
  wanted: Body
}

/** A reason belongs to the status with which it was given. */
function changedBy(options: UpdateOptions, body: Body): Body {
  const { statusReason: _, ...withoutReason } = body
  return { ...(options.status === undefined ? body : withoutReason), ...options }
}

function cancelled(service: string, id: string): RegistryError {
  const message = `Instance "${id}" of "${service}" was cancelled. Call register() again.`
  return new RegistryError('instance_not_found', message, { details: { service, id } })
}

function defaultIds(hostname: string, address?: string, port?: number): ListingOptions['ids'] {
  if (address !== undefined) return idsWithPort(hostname, address, port)
  return [port === undefined ? hostname : `${hostname}:${port}`]
}

function checkRegistration(service: string, options: RegisterOptions): void {
  checkOptions('register()', options, OPTIONS)
  const { port, address, id } = options
  checkName('service name', service)
  if (id !== undefined) checkName('id', id)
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
