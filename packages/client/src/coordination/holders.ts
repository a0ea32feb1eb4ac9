/**
 * The calls for sessions, and for listing holders (leases and sessions) and their keys.
 *
 * @module
 */

import type {
  HeldKey,
  HeldKeyList,
  Holder,
  HolderKind,
  HolderList,
  SessionView,
} from '@rollcall/protocol'
import type { ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem, type PageQuery } from '../http/pages.ts'

export interface HolderQuery extends ReadOptions {
  /** Only holders whose name starts with this. */
  readonly name?: string
  /** Default: both kinds. */
  readonly kind?: HolderKind
  /**
   * Only holders that belong to this principal (including its subjects) or to this one subject.
   * Needs nodes of 0.5.0.
   */
  readonly owner?: string
}

export interface HeldKeyQuery extends ReadOptions {
  /** Default: every key. */
  readonly prefix?: string
  /** Only the keys of the session with this id. */
  readonly session?: string
}

/** Leases and Consul sessions. Nodes before 0.4.0 answer `route_not_found`. */
export class Holders {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads one page of holders, sorted by name. */
  async list(query: HolderQuery & Partial<PageQuery> = {}): Promise<HolderList> {
    const { name, kind, owner, limit, cursor } = query
    const request = { query: { name, kind, owner, limit, cursor } }
    return (await this.#calls.read('GET /holders', request, query)).body
  }

  /** Iterates over all holders and fetches pages on demand. */
  every(query: HolderQuery = {}): AsyncGenerator<Holder, void, undefined> {
    return everyItem('holders', (page) => this.list({ ...query, ...page }))
  }

  /** Reads one page of the keys that sessions hold, in byte order. */
  async keys(query: HeldKeyQuery & Partial<PageQuery> = {}): Promise<HeldKeyList> {
    const { prefix, session, limit, cursor } = query
    const request = { query: { prefix, session, limit, cursor } }
    return (await this.#calls.read('GET /held-keys', request, query)).body
  }

  /** Iterates over all keys that sessions hold and fetches pages on demand. */
  everyKey(query: HeldKeyQuery = {}): AsyncGenerator<HeldKey, void, undefined> {
    return everyItem('keys', (page) => this.keys({ ...query, ...page }))
  }

  /** Reads a session. Throws `session_not_found`. */
  async session(id: string, options: ReadOptions = {}): Promise<SessionView> {
    return (await this.#calls.read('GET /sessions/{id}', { params: { id } }, options)).body
  }

  /**
   * Ends a session, which then no longer holds its keys. Throws `session_not_found`. This error
   * also occurs if the call ended the session, but was repeated because the response was lost.
   */
  async endSession(id: string, options: Pick<WriteOptions, 'signal'> = {}): Promise<void> {
    await this.#calls.send('DELETE /sessions/{id}', { params: { id }, ...options })
  }

  /**
   * Ends all of an owner's leases and sessions that the caller may end, and returns how many it
   * ended. If the response to one of its requests is lost, the count omits the holders which that
   * request ended. Needs nodes of 0.5.0.
   */
  async endAll(
    { owner, kind }: { readonly owner: string; readonly kind?: HolderKind },
    options: Pick<WriteOptions, 'signal'> = {},
  ): Promise<number> {
    const request = { query: { owner, kind }, ...options }
    for (let count = 0; ;) {
      const { ended, more } = (await this.#calls.send('DELETE /holders', request)).body
      count += ended
      if (!more) return count
    }
  }
}
