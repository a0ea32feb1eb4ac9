/**
 * Requests of clients: JSON objects with case-insensitive field names, as in the original.
 *
 * @module
 */

import { DISCOVERY_SERVICE, invalidArgument, isObject, LIMITS } from '@rollcall/protocol'
import type { FactsRequest, InstanceKey, ServiceKey, WriteContext } from '../../operations/index.ts'
import { UP, WAITING } from '../shared/discovery-instances.ts'
import { nameIn } from '../shared/requests/foreign-names.ts'

/** The name under which the original's nodes find each other. */
export const OWN_APP = 'Kavin.discovery'

export class ArticleRequest {
  readonly #fields: ReadonlyMap<string, unknown>

  /** Throws `invalid_argument` unless the body is an object. */
  constructor(body: unknown) {
    if (!isObject(body)) throw invalidArgument('The body must be a JSON object.')
    this.#fields = new Map(Object.entries(body).map(([name, value]) => [name.toLowerCase(), value]))
  }

  /** Returns the requested service. Throws `invalid_argument`. */
  service(): ServiceKey {
    return serviceOf({ env: this.#name('env'), app: this.#name('appid') })
  }

  /** Returns the requested instance, with a zone since this protocol has none. Throws `invalid_argument`. */
  key(zone: string): InstanceKey {
    return { ...this.service(), zone, id: this.#name('hostname') }
  }

  env(): string {
    return this.#name('env')
  }

  /** Returns the facts of a registration. Throws `invalid_argument`. */
  facts(): FactsRequest {
    return { addresses: this.#addresses(), version: this.#version(), status: this.#status() }
  }

  /**
   * With `replication`, the sender informs the other nodes itself, like the original's nodes. Throws
   * `invalid_argument`.
   */
  context(): WriteContext {
    const replication = this.#fields.get('replication') ?? false
    if (typeof replication === 'boolean') return { local: replication }
    throw invalidArgument('replication must be true or false.', { field: 'replication' })
  }

  /** Returns the requested statuses as bits. Default: up. Throws `invalid_argument`. */
  wantedStatus(): number {
    const status = this.#fields.get('status') ?? UP
    if (typeof status === 'number' && Number.isInteger(status) && status >= 0) return status
    throw invalidArgument('status must be an integer.', { field: 'status' })
  }

  #status(): 'up' | 'starting' {
    const status = this.#fields.get('status')
    if (status === UP) return 'up'
    if (status === WAITING) return 'starting'
    throw invalidArgument('status must be 1 or 2.', { field: 'status' })
  }

  #addresses(): readonly string[] {
    const addresses: unknown = this.#fields.get('addrs') ?? []
    if (Array.isArray(addresses) && addresses.every(isText)) return addresses
    throw invalidArgument('addrs must be a list of strings.', { field: 'addrs' })
  }

  #version(): string {
    const version = this.#fields.get('version') ?? ''
    if (isText(version) && version.length <= LIMITS.versionMaxLength) return version
    throw invalidArgument(
      `version must be a string of at most ${LIMITS.versionMaxLength} characters.`,
      { field: 'version' },
    )
  }

  #name(field: string): string {
    const value = this.#fields.get(field) ?? ''
    if (isText(value)) return nameIn(field, value)
    throw invalidArgument(`${field} must be a string.`, { field })
  }
}

function serviceOf({ env, app }: { readonly env: string; readonly app: string }): ServiceKey {
  return { env, service: app === OWN_APP ? DISCOVERY_SERVICE : app }
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}
