/**
 * Requests of clients: JSON objects with case-insensitive field names, as in the original.
 *
 * @module
 */

import { DISCOVERY_SERVICE, invalidArgument, LIMITS } from '@rollcall/protocol'
import type { FactsRequest, InstanceKey, ServiceKey, WriteContext } from '../../operations/index.ts'
import { UP, WAITING } from '../shared/discovery-instances.ts'
import { nameIn } from '../shared/requests/foreign-names.ts'
import { Body } from '../shared/requests/json-body.ts'

/** The name under which the original's nodes find each other. */
export const OWN_APP = 'Kavin.discovery'

export class ArticleRequest extends Body {
  /** Returns the requested service. Throws `invalid_argument`. */
  service(): ServiceKey {
    const env = this.env()
    const app = this.#name('appid')
    return { env, service: app === OWN_APP ? DISCOVERY_SERVICE : app }
  }

  /**
   * Returns the requested instance in the given zone, since this protocol has no zones. Throws
   * `invalid_argument`.
   */
  key(zone: string): InstanceKey {
    return { ...this.service(), zone, id: this.#name('hostname') }
  }

  env(): string {
    return this.#name('env')
  }

  /** Returns the facts of a registration. Throws `invalid_argument`. */
  facts(): FactsRequest {
    return { addresses: this.texts('addrs'), version: this.#version(), status: this.#status() }
  }

  /**
   * With `replication`, the sender informs the other nodes itself, like the original's nodes. Throws
   * `invalid_argument`.
   */
  context(): WriteContext {
    return { local: this.flag('replication') }
  }

  /** Returns the requested statuses as bits. Default: up. Throws `invalid_argument`. */
  wantedStatus(): number {
    const status = this.raw('status') ?? UP
    if (typeof status === 'number' && Number.isInteger(status) && status >= 0) return status
    throw invalidArgument('status must be an integer.', { field: 'status' })
  }

  #status(): 'up' | 'starting' {
    const status = this.raw('status')
    if (status === UP) return 'up'
    if (status === WAITING) return 'starting'
    throw invalidArgument('status must be 1 or 2.', { field: 'status' })
  }

  #version(): string {
    const version = this.raw('version') ?? ''
    if (typeof version === 'string' && version.length <= LIMITS.versionMaxLength) return version
    throw invalidArgument(
      `version must be a string of at most ${LIMITS.versionMaxLength} characters.`,
      { field: 'version' },
    )
  }

  #name(field: string): string {
    return nameIn(field, this.text(field))
  }
}
