/**
 * The calls that show who holds what, and those for sessions.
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
  /** Only those of a principal with its subjects, or of one subject. Needs nodes of 0.5.0. */
  readonly owner?: string
}

export interface HeldKeyQuery extends ReadOptions {
  /** Default: every key. */
  readonly prefix?: string
  /** Only the keys of the session with this id. */
  readonly session?: string
}

/** Leases, and the sessions of Consul's clients. Nodes before 0.4.0 answer `route_not_found`. */
export class Holders {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads one page of holders, by name. */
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
   * Ends a session, which loses its keys. Throws `session_not_found`, also if this call ended the
   * session, but the response was lost and the call was repeated.
   */
  async endSession(id: string, options: Pick<WriteOptions, 'signal'> = {}): Promise<void> {
    await this.#calls.send('DELETE /sessions/{id}', { params: { id }, ...options })
  }

  /**
   * Ends all holders of an owner that the caller may end, and returns their number, which lacks those
   * of a request whose response was lost. Needs nodes of 0.5.0.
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
