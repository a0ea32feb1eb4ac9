/**
 * The calls for leases.
 *
 * @module
 */

import type {
  GrantAnswer,
  KeepAliveAnswer,
  LeaseList,
  LeaseSummary,
  LeaseView,
  RenewedLease,
} from '@rollcall/protocol'
import type { ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import type { Call } from '../http/http-transport.ts'
import { everyItem } from '../http/pages.ts'

export interface LeaseListQuery extends ReadOptions {
  /** Only leases whose name starts with this. */
  readonly name?: string
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

export type KeepAliveOptions = Pick<Call, 'timeoutMs' | 'signal'>

/** Leases. A key that is put with a lease is deleted when the lease expires or is revoked. */
export class Leases {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Grants a lease. The registry rounds the ttl up to whole seconds, at least 2. */
  async grant(
    { ttlMs, name }: { readonly ttlMs: number; readonly name?: string },
    options: WriteOptions = {},
  ): Promise<GrantAnswer> {
    return (await this.#calls.write('POST /leases', { body: { ttlMs, name } }, options)).body
  }

  /** Reads a lease with its keys. Throws `lease_not_found`. */
  async get(id: number, options: ReadOptions = {}): Promise<LeaseView> {
    return (await this.#calls.read('GET /leases/{id}', { params: { id } }, options)).body
  }

  /** Reads one page of leases, sorted by name and id. */
  async list(query: LeaseListQuery = {}): Promise<LeaseList> {
    const { name, limit, cursor } = query
    return (await this.#calls.read('GET /leases', { query: { name, limit, cursor } }, query)).body
  }

  /** Iterates over all leases and fetches pages on demand. */
  every(
    query: Omit<LeaseListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<LeaseSummary, void, undefined> {
    return everyItem('leases', (page) => this.list({ ...query, ...page }))
  }

  /**
   * Renews a lease. Its ttl restarts at some time between call and response. Throws
   * `lease_not_found`.
   */
  async keepAlive(id: number, options: KeepAliveOptions = {}): Promise<RenewedLease> {
    const request = { params: { id }, ...options }
    return (await this.#calls.send('POST /leases/{id}/keepalive', request)).body
  }

  /** Renews up to 10,000 leases. `missing` lists the leases that have expired or were revoked. */
  async keepAliveMany(
    ids: readonly number[],
    options: KeepAliveOptions = {},
  ): Promise<KeepAliveAnswer> {
    const request = { body: { ids: [...ids] }, ...options }
    return (await this.#calls.send('POST /leases/keepalive', request)).body
  }

  /**
   * Revokes a lease and deletes its keys in one revision. Throws `lease_not_found`. This error also
   * occurs if the call revoked the lease, but was repeated because the response was lost.
   */
  async revoke(id: number, options: Pick<WriteOptions, 'signal'> = {}): Promise<void> {
    await this.#calls.send('DELETE /leases/{id}', { params: { id }, ...options })
  }
}
