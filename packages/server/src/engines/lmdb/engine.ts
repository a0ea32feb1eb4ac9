/**
 * The durable engine for a single machine, backed by an LMDB file. See `DESIGN.md`.
 *
 * @module
 */

import { hasCode, RegistryError } from '@rollcall/protocol/errors'
import {
  inSlices,
  repeating,
  together,
  type Actor,
  type Clock,
  type Logger,
  type Random,
} from '@rollcall/runtime'
import { networkDiskOf } from '@rollcall/runtime/network-disk'
import { RevisionFeed } from '../../catalog/engine/revision-feed.ts'
import { checkCommit, prefixesOf } from '../../catalog/engine/check-commit.ts'
import { decide } from '../../catalog/engine/decide.ts'
import { LeaseBook } from '../../catalog/engine/lease-book.ts'
import { expireLeases } from '../../catalog/engine/lease-expiry.ts'
import { checkRange, takePage } from '../../catalog/engine/page.ts'
import type {
  Batch,
  Commit,
  CommitResult,
  ContentSize,
  Engine,
  EngineStatus,
  Range,
  RangeQuery,
  RestoreOutcome,
  Restorable,
  Snapshot,
} from '../../catalog/engine.ts'
import { restoring, shuttingDown } from '../../catalog/engine/refusals.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { ChangeLog } from './change-log.ts'
import { Committer } from './committer.ts'
import type { WriteGroup } from './group.ts'
import { Health } from './health.ts'
import { isFreeing } from './is-freeing.ts'
import { LmdbLeases } from './leases.ts'
import { forgetFolder, openFolder, OWNER_BYTES, type OpenedStore } from './open.ts'
import { checkSpaceFor, restoreInto } from './restore.ts'
import type { SpaceReserve } from './space-reserve.ts'
import { lmdbSnapshot } from './snapshot.ts'
import type { Store } from './store.ts'
import { Sweeper } from './sweeper.ts'

const KEEP_REVISIONS = 20_000
const KEEP_BYTES = 32 * 1_024 * 1_024
const LOOK_EVERY_MS = 1_000
const TIDY_EVERY_MS = 60_000
/** After a failure, the catalog is writable again once the disk has room for this many bytes. */
const PROBE_BYTES = 256 * 1_024

export interface LmdbEngineOptions {
  /** A folder that contains nothing else. */
  readonly folder: string
  /** Measures the ttl of leases and the age of the log. */
  readonly clock: Clock
  /** Times disk operations and schedules slices of work. Defaults to `clock`. */
  readonly io?: Clock
  readonly random: Random
  readonly log: Logger
  /** The revision of a new, empty catalog; 0 by default. See `firstRevision`. */
  readonly startRevision?: number
  readonly metrics?: Metrics
  /**
   * Number of revisions that watchers read from memory; 20,000 by default. Older ones come from the
   * disk.
   */
  readonly keepRevisions?: number
}

/**
 * Opens the catalog in a folder, or creates one. Throws `unavailable` and changes nothing if
 * another process uses it, or if the file is damaged, foreign or of another version.
 */
export async function openLmdbEngine(options: LmdbEngineOptions): Promise<LmdbEngine> {
  const io = options.io ?? options.clock
  const opened = await openFolder(options.folder, { io, startRevision: options.startRevision ?? 0 })
  const disk = networkDiskOf(opened.folder)
  if (disk !== undefined) {
    options.log.warn(
      { folder: opened.folder, disk },
      'the catalog is on a network file system, which can damage it; use a local disk',
    )
  }
  const engine = new LmdbEngine({ ...options, io }, opened)
  await engine.readLeases()
  return engine
}

export class LmdbEngine implements Engine, AsyncDisposable {
  readonly leases: LmdbLeases
  readonly #options: LmdbEngineOptions & { readonly io: Clock }
  readonly #folder: string
  readonly #store: Store
  readonly #book: LeaseBook
  readonly #reserve: SpaceReserve
  readonly #health: Health
  readonly #feed: RevisionFeed
  readonly #committer: Committer
  readonly #changeLog: ChangeLog
  readonly #sweeper: Sweeper
  readonly #snapshots = new Set<Snapshot>()
  #isRestoring = false
  #closing: Promise<void> | undefined

  constructor(
    options: LmdbEngineOptions & { readonly io: Clock },
    { folder, store, reserve, state }: OpenedStore,
  ) {
    const { clock, io, random, log, metrics } = options
    this.#options = options
    this.#folder = folder
    this.#store = store
    this.#book = new LeaseBook(clock)
    this.#reserve = reserve
    this.#health = new Health({ folder, io, log })
    const book = this.#book
    const health = this.#health
    this.#feed = new RevisionFeed({
      revision: state.revision,
      keepBytes: KEEP_BYTES,
      keepRevisions: options.keepRevisions ?? KEEP_REVISIONS,
      keepsOnlyUnread: true,
      readLog: (from, before) => this.#changeLog.read(from, before),
    })
    const feed = this.#feed
    this.#committer = new Committer({ store, book, feed, health, reserve, metrics, io, state })
    this.#changeLog = new ChangeLog({ store, committer: this.#committer, clock, io })
    this.#sweeper = new Sweeper(store, this.#committer)
    this.leases = new LmdbLeases({ book, committer: this.#committer, random, metrics })
    health.onChange(() => {
      this.#onHealth()
    })
  }

  /** Loads the leases. Each has its full ttl from now on. */
  async readLeases(): Promise<void> {
    await inSlices(this.#options.io, this.#committer.content.leases(), (lease) => {
      this.#book.add(lease)
    })
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, io } = this.#options
    const end = (due: Parameters<LmdbLeases['endDue']>[0]) => this.leases.endDue(due)
    const expiry: Actor = {
      run: (stop) => expireLeases({ clock, book: this.#book, end }, stop),
    }
    const look = repeating(io, LOOK_EVERY_MS, (stop) => this.#look(stop))
    const tidy = repeating(clock, TIDY_EVERY_MS, (stop) => this.#tidy(stop))
    // The start of the node may have taken long, and clients could not renew their leases
    // meanwhile.
    this.#book.renewAll()
    try {
      await together(expiry, look, tidy).run(signal)
    } finally {
      await this.close()
    }
  }

  async commit(commit: Commit): Promise<CommitResult> {
    const bytes = checkCommit(commit)
    const act = (group: WriteGroup) => {
      const { succeeded, results, writes } = decide(commit, group)
      return { revision: group.add(writes), succeeded, results }
    }
    return await this.#committer.submit(bytes, act, {
      prefixes: prefixesOf(commit),
      isFreeing: isFreeing(commit),
    })
  }

  async range(query: RangeQuery): Promise<Range> {
    checkRange(query)
    this.#committer.checkOpen()
    return await this.#committer.between(() => {
      const { content, state } = this.#committer
      return { ...takePage(content.range(query), query.limit), revision: state.revision }
    })
  }

  async revision(): Promise<number> {
    this.#committer.checkOpen()
    return await Promise.resolve(this.#committer.state.revision)
  }

  async snapshot(): Promise<Snapshot> {
    this.#committer.checkOpen()
    return await this.#committer.between(() => {
      const { content, state } = this.#committer
      const snapshot = lmdbSnapshot({
        revision: state.revision,
        leases: this.#book.list(),
        content,
        transaction: this.#store.kv.useReadTransaction(),
        io: this.#options.io,
        onDispose: () => this.#snapshots.delete(snapshot),
      })
      this.#snapshots.add(snapshot)
      return snapshot
    })
  }

  async checkSpace(size: ContentSize): Promise<void> {
    this.#committer.checkOpen()
    checkSpaceFor(size, this.#folder)
    await Promise.resolve()
  }

  async restore(source: Restorable, signal: AbortSignal): Promise<RestoreOutcome> {
    this.#committer.checkOpen()
    if (this.#isRestoring) throw restoring()
    this.#isRestoring = true
    try {
      return await restoreInto({
        folder: this.#folder,
        store: this.#store,
        committer: this.#committer,
        source,
        generation: this.#sweeper.beginRestore(),
        signal,
        onSwitched: ({ revision }, { leases }) => {
          this.#book.replace(leases)
          this.#feed.restart(revision)
          this.#options.log.info({ revision }, 'restored the catalog')
        },
      })
    } catch (error) {
      const { broken } = this.#health
      // Nothing was written, and an immediate retry would fail, too.
      if (broken?.reason !== 'disk_full' || !hasCode(error, 'unavailable')) throw error
      throw new RegistryError('engine_full', broken.message, { cause: error })
    } finally {
      this.#isRestoring = false
      this.#sweeper.endRestore()
    }
  }

  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]> {
    return this.#feed.watch(fromRevision, signal)
  }

  status(): EngineStatus {
    return {
      name: 'lmdb',
      broken: this.#health.broken?.message,
      sizeBytes: this.#health.sizeBytes(),
      quotaBytes: undefined,
      generation: this.#committer.state.generation,
      isCleaning: this.#sweeper.isPending,
    }
  }

  onStatus(listener: () => void): () => void {
    return this.#health.onChange(listener)
  }

  /** Completes the running work, rejects the rest, and releases the folder. Idempotent. */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #close(): Promise<void> {
    const isIdle = await this.#committer.close()
    this.#feed.cutOff(shuttingDown())
    // Do not wait for a disk that does not respond. The file is closed anyway when the process
    // exits.
    if (!isIdle) return
    for (const snapshot of this.#snapshots) await snapshot[Symbol.asyncDispose]()
    if (this.#canFree && (await this.#reserve.provide(OWNER_BYTES, true))) {
      await this.#store.write([this.#store.giveUpOwnership()])
    }
    await this.#store.close()
    forgetFolder(this.#folder)
  }

  #onHealth(): void {
    const { broken } = this.#health
    this.#committer.rejectWaiting()
    const isCutOff = broken?.reason === 'folder_gone' || broken?.reason === 'not_synced'
    this.#feed.cutOff(isCutOff ? this.#health.refusal() : undefined)
  }

  /** Checks the file, and whether a failed disk is writable again. */
  async #look(stop: AbortSignal): Promise<void> {
    this.#health.look()
    const reason = this.#health.broken?.reason
    if (reason === 'disk_full' || reason === 'write_failed') await this.#probe()
    if (!this.#health.broken) await this.#reserve.refill()
    if (this.#canFree) await allowRefusal(() => this.#sweeper.sweep(stop))
  }

  async #probe(): Promise<void> {
    try {
      await this.#committer.aloneAlways(async () => {
        if (!(await this.#reserve.provide(PROBE_BYTES, false))) return
        await this.#store.write([this.#store.probe()])
        this.#health.set(undefined)
      })
    } catch (error) {
      this.#health.writeFailed(error)
    }
  }

  async #tidy(stop: AbortSignal): Promise<void> {
    this.#store.forgetDeadReaders()
    if (this.#canFree) await allowRefusal(() => this.#changeLog.compact(stop))
  }

  get #canFree(): boolean {
    return !this.#health.broken || this.#health.isFull
  }
}

/** Ignores expected failures of cleanups, which run again later. */
async function allowRefusal(act: () => Promise<void>): Promise<void> {
  try {
    await act()
  } catch (error) {
    if (!hasCode(error, 'unavailable') && !hasCode(error, 'shutting_down')) throw error
  }
}
