/**
 * The calls for locks. `withLock` combines them.
 *
 * @module
 */

import type {
  CheckAnswer,
  HeldLock,
  LockList,
  LockSummary,
  LockView,
  QueuedLock,
} from '@rollcall/protocol'
import type { ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'
import { waitText } from '../http/paths.ts'

export interface LockRequest {
  /** The owner's name, which is unique among the users of the lock. 1 to 512 bytes. */
  readonly owner: string
  /** The owner loses the lock when this lease expires or is revoked. */
  readonly lease: number
  /** How long to wait for the lock, up to 5 min. Default: no waiting. */
  readonly waitMs?: number
  /** Stay in the queue if the lock is not free in time. */
  readonly keepsPlace?: boolean
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface LockListQuery extends ReadOptions {
  /** Only names that start with this. */
  readonly prefix?: string
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

/** Locks, each with one owner at a time. */
export class Locks {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /**
   * Acquires a lock. A repeated call with the same owner and lease returns the same token. Throws
   * `lock_held` if the lock does not become free in time, unless `keepsPlace` is set. Also throws
   * `lease_lost`.
   */
  async acquire(name: string, request: LockRequest): Promise<HeldLock | QueuedLock> {
    const { owner, lease, waitMs = 0, keepsPlace = false, signal } = request
    const query = { wait: waitText(waitMs), queue: keepsPlace ? 'keep' : undefined } as const
    const sent = { params: { name }, query, body: { owner, lease }, waitMs, signal }
    return (await this.#calls.send('POST /locks/{name}/acquire', sent)).body
  }

  /** Releases a lock, or leaves its queue. Throws `not_holder`. */
  async release(
    name: string,
    { owner, token }: { readonly owner: string; readonly token: number },
    options: WriteOptions = {},
  ): Promise<void> {
    const request = { params: { name }, body: { owner, token } }
    await this.#calls.write('POST /locks/{name}/release', request, options)
  }

  /** Reads the holder of a lock; `owner` is null if the lock is free. */
  async get(name: string, options: ReadOptions = {}): Promise<LockView> {
    return (await this.#calls.read('GET /locks/{name}', { params: { name } }, options)).body
  }

  /** Checks whether the owner with this token holds the lock now. */
  async check(
    name: string,
    token: number,
    options: Pick<ReadOptions, 'signal'> = {},
  ): Promise<CheckAnswer> {
    const request = { params: { name }, body: { token }, ...options }
    return (await this.#calls.send('POST /locks/{name}/check', request)).body
  }

  /** Reads one page of the locks that are held, sorted by name. */
  async list(query: LockListQuery = {}): Promise<LockList> {
    const { prefix, limit, cursor } = query
    return (await this.#calls.read('GET /locks', { query: { prefix, limit, cursor } }, query)).body
  }

  /** Iterates over all locks that are held, and fetches pages on demand. */
  every(
    query: Omit<LockListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<LockSummary, void, undefined> {
    return everyItem('locks', (page) => this.list({ ...query, ...page }))
  }
}
