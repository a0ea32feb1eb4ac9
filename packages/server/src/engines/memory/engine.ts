/**
 * The engine in memory. It decides and applies each commit in the turn of the call, with the rules
 * that all engines share.
 *
 * @module
 */

import { inSlices, invariant, type Clock, type Surroundings } from '@rollcall/runtime'
import type {
  Batch,
  Commit,
  CommitResult,
  Engine,
  EngineStatus,
  Leases,
  Range,
  RangeQuery,
  RestoreOutcome,
  Restorable,
  Snapshot,
} from '../../catalog/engine.ts'
import {
  checkLeaseId,
  drawLeaseId,
  grantedTtlMs,
  leaseExists,
  leaseNotFound,
} from '../../catalog/engine/lease-terms.ts'
import { snapshotPages, checkRange, takePage } from '../../catalog/engine/page.ts'
import { restoreCancelled, restoring, shuttingDown } from '../../catalog/engine/refusals.ts'
import { RestoreCheck, type RestoredEntry } from '../../catalog/engine/restore-check.ts'
import { RevisionFeed } from '../../catalog/engine/revision-feed.ts'
import { checkCommit } from '../../catalog/engine/check-commit.ts'
import { decide, endOfLease, type Write } from '../../catalog/engine/decide.ts'
import { LeaseBook } from '../../catalog/engine/lease-book.ts'
import { expireLeases } from '../../catalog/engine/lease-expiry.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { MemoryContent } from './content.ts'

/** The history for watchers. It is short, because a view in memory can be rebuilt quickly. */
const HISTORY = { keepBytes: 64 * 1_024 * 1_024, keepRevisions: 100_000 }
const STATUS = {
  name: 'memory',
  broken: undefined,
  sizeBytes: 0,
  quotaBytes: undefined,
  isCleaning: false,
} as const

export interface MemoryEngineOptions extends Surroundings {
  /** The revision of a new, empty catalog; 0 by default. See `firstRevision`. */
  readonly startRevision?: number
  readonly metrics?: Metrics
  /**
   * Drops a change once all watchers have read it. This suits a node, whose view is the only
   * watcher.
   */
  readonly keepsOnlyUnread?: boolean
}

export function createMemoryEngine(options: MemoryEngineOptions): Engine {
  return new MemoryEngine(options)
}

class MemoryEngine implements Engine {
  readonly leases: Leases = {
    grant: async (request) => {
      this.#checkOpen()
      const ttlMs = grantedTtlMs(request.ttlMs)
      const id = request.id ?? drawLeaseId(this.#options.random, (drawn) => this.#book.has(drawn))
      checkLeaseId(id)
      if (this.#book.has(id)) throw leaseExists(id)
      const lease = { id, ttlMs }
      this.#book.add(lease)
      return await Promise.resolve(lease)
    },
    keepAlive: async (ids) => {
      this.#checkOpen()
      return await Promise.resolve(ids.map((id) => this.#book.renew(id)))
    },
    revoke: async (id) => {
      this.#checkOpen()
      if (!this.#book.has(id)) throw leaseNotFound(id)
      this.#endLease(id)
      return await Promise.resolve({ revision: this.#content.revision })
    },
    timeToLive: async (id) => {
      this.#checkOpen()
      return await Promise.resolve(this.#book.state(id))
    },
  }

  readonly #options: MemoryEngineOptions
  readonly #book: LeaseBook
  readonly #feed: RevisionFeed
  #content: MemoryContent
  #generation = 1
  #isRestoring = false
  #isClosed = false

  constructor(options: MemoryEngineOptions) {
    this.#options = options
    this.#book = new LeaseBook(options.clock)
    const { startRevision: revision = 0, keepsOnlyUnread = false } = options
    this.#feed = new RevisionFeed({ revision, keepsOnlyUnread, ...HISTORY })
    this.#content = this.#emptyContent(revision)
  }

  async run(signal: AbortSignal): Promise<void> {
    await expireLeases(
      {
        clock: this.#options.clock,
        book: this.#book,
        end: async (due) => {
          for (const { id } of due) this.#endLease(id)
          if (due.length > 0) this.#options.metrics?.leasesExpired.inc(due.length)
          return await Promise.resolve(true)
        },
      },
      signal,
    )
    this.#isClosed = true
    this.#feed.cutOff(shuttingDown())
  }

  async commit(commit: Commit): Promise<CommitResult> {
    this.#checkOpen()
    checkCommit(commit)
    const { succeeded, results, writes } = decide(commit, this.#content)
    this.#write(writes)
    return await Promise.resolve({ revision: this.#content.revision, succeeded, results })
  }

  async range(query: RangeQuery): Promise<Range> {
    this.#checkOpen()
    checkRange(query)
    const { prefix, after, limit } = query
    const entries = this.#content.below(prefix, after)
    return await Promise.resolve({ ...takePage(entries, limit), revision: this.#content.revision })
  }

  async revision(): Promise<number> {
    this.#checkOpen()
    return await Promise.resolve(this.#content.revision)
  }

  async snapshot(): Promise<Snapshot> {
    this.#checkOpen()
    const entries = this.#content.freeze()
    return await Promise.resolve({
      revision: this.#content.revision,
      generation: this.#generation,
      leases: this.#book.list(),
      async *pages() {
        for (const page of snapshotPages(entries())) yield await Promise.resolve(page)
      },
      async [Symbol.asyncDispose]() {},
    })
  }

  /** Accepts any size, because the available memory is unknown. */
  async checkSpace(): Promise<void> {
    this.#checkOpen()
    await Promise.resolve()
  }

  async restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome> {
    this.#checkOpen()
    if (this.#isRestoring) throw restoring()
    this.#isRestoring = true
    const begunAt = this.#content.revision
    try {
      const { clock, log } = this.#options
      const check = new RestoreCheck(source)
      const entries = await readEntries(check, clock, signal)
      this.#checkOpen()
      const revision = check.revisionAfter(this.#content.revision)
      const content = this.#emptyContent(revision)
      await inSlices(clock, entries, (entry) => {
        content.set({ ...entry, createRevision: revision, modRevision: revision })
      })
      invariant(
        this.#content.revision < revision,
        'a restore lasts for less than a million commits',
      )
      const lostRevisions = this.#content.revision - begunAt
      this.#content = content
      this.#generation += 1
      this.#book.replace(check.leases)
      this.#feed.restart(revision)
      log.info({ revision, keys: content.size }, 'restored the catalog')
      return { revision, generation: this.#generation, lostRevisions }
    } finally {
      this.#isRestoring = false
    }
  }

  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]> {
    return this.#feed.watch(fromRevision, signal)
  }

  status(): EngineStatus {
    return { ...STATUS, generation: this.#generation }
  }

  /** This engine is never unavailable. */
  onStatus(): () => void {
    return () => {}
  }

  #endLease(id: number): void {
    const writes = endOfLease(this.#content.keysOf(id))
    this.#book.remove(id)
    this.#write(writes)
  }

  #write(writes: readonly Write[]): void {
    if (writes.length === 0) return
    const revision = this.#content.revision + 1
    this.#content.apply(writes, revision)
    this.#feed.publish([{ revision, changes: writes.map(({ change }) => change) }])
  }

  #emptyContent(revision: number): MemoryContent {
    return new MemoryContent(revision, (id) => this.#book.has(id))
  }

  #checkOpen(): void {
    if (this.#isClosed) throw shuttingDown()
  }
}

/** Reads a whole source into memory, beside the current content. */
async function readEntries(
  check: RestoreCheck,
  clock: Clock,
  signal: AbortSignal,
): Promise<RestoredEntry[]> {
  const entries: RestoredEntry[] = []
  for (const part of check.parts()) {
    for await (const page of part.pages()) {
      if (signal.aborted) throw restoreCancelled()
      await inSlices(clock, page, ({ key, value, lease }) => {
        check.entry({ key, value, lease })
        entries.push({ key, value, lease })
      })
    }
  }
  if (signal.aborted) throw restoreCancelled()
  return entries
}
