/**
 * The calls for locks. `withLock` combines them.
 *
 * @module
 */

import {
  API_BASE,
  type CheckAnswer,
  type HeldLock,
  type LockList,
  type LockSummary,
  type LockView,
  type QueuedLock,
} from '@rollcall/protocol'
import type { CatalogCalls, ReadOptions, WriteOptions } from '../catalog/catalog-calls.ts'
import { everyPage, type PageQuery } from '../http/pages.ts'
import { withQuery } from '../http/paths.ts'

const PATH = `${API_BASE}/locks`

export interface LockRequest {
  /** Unique among all that use the lock, 1 to 512 bytes. */
  readonly owner: string
  /** The owner loses the lock with this lease. */
  readonly lease: number
  /** How long to wait for the lock, up to 5 min. Default: not at all. */
  readonly waitMs?: number
  /** Stay in the queue if the lock is not free in time. */
  readonly keepsPlace?: boolean
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface LockListQuery extends ReadOptions {
  /** Only locks whose name starts with this. */
  readonly prefix?: string
  /** Up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

/** Locks, each with one owner at a time. */
export class Locks {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  /**
   * Acquires a lock. A repeated call with the same owner and lease returns the same token. Throws
   * `lock_held`, unless the owner keeps its place, and `lease_lost`.
   */
  async acquire(name: string, request: LockRequest): Promise<HeldLock | QueuedLock> {
    const { owner, lease, waitMs = 0, keepsPlace = false, signal } = request
    const path = withQuery(`${pathOf(name)}/acquire`, {
      wait: waitMs > 0 ? `${Math.ceil(waitMs)}ms` : undefined,
      queue: keepsPlace ? 'keep' : undefined,
    })
    const body = { owner, lease }
    const answer = await this.#calls.repeatable({ method: 'POST', path, body, waitMs, signal })
    return answer.body as HeldLock | QueuedLock
  }

  /** Releases a lock, or leaves its queue. Throws `not_holder`. */
  async release(
    name: string,
    { owner, token }: { readonly owner: string; readonly token: number },
    options: WriteOptions = {},
  ): Promise<void> {
    const path = `${pathOf(name)}/release`
    await this.#calls.write({ method: 'POST', path, body: { owner, token } }, options)
  }

  /** Reads the holder of a lock; `owner` is null if the lock is free. */
  async get(name: string, options: ReadOptions = {}): Promise<LockView> {
    const answer = await this.#calls.read(pathOf(name), options)
    return answer.body as LockView
  }

  /** Checks whether the owner with this token holds the lock now. */
  async check(
    name: string,
    token: number,
    options: Pick<ReadOptions, 'signal'> = {},
  ): Promise<CheckAnswer> {
    const path = `${pathOf(name)}/check`
    const answer = await this.#calls.repeatable({
      method: 'POST',
      path,
      body: { token },
      ...options,
    })
    return answer.body as CheckAnswer
  }

  /** Reads one page of the locks that are held, by name. */
  async list(query: LockListQuery = {}): Promise<LockList> {
    const { prefix, limit, cursor } = query
    const answer = await this.#calls.read(PATH, query, { query: { prefix, limit, cursor } })
    return answer.body as LockList
  }

  /** Iterates over all locks that are held, and fetches pages on demand. */
  async *every(
    query: Omit<LockListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<LockSummary, void, undefined> {
    const read = (page: PageQuery) => this.list({ ...query, ...page })
    for await (const page of everyPage(read)) yield* page.locks
  }
}

function pathOf(name: string): string {
  return `${PATH}/${encodeURIComponent(name)}`
}
