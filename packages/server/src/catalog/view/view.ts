import { Listeners, type Clock } from '@rollcall/runtime'
import type { FeedLimits } from '../collections/change-ring.ts'
import type { Batch } from '../engine.ts'
import { KvFeed } from '../kv/kv-feed.ts'
import { PrefixListeners } from '../kv/prefix-listeners.ts'
import { nodesBefore } from '../namespaces/kept-changes.ts'
import { NamespaceFeed } from '../namespaces/namespace-feed.ts'
import { unavailable } from '../refusals.ts'
import { observeWrites, type AppliedWrite } from './applied-writes.ts'
import { RevisionTimes } from './revision-times.ts'
import type { RevisionWaiters } from './revision-waiters.ts'
import type { ViewTables } from './tables.ts'

/**
 * Calls listeners after each change below a prefix of stored keys. Listeners read the new state
 * from the view.
 */
class KeyFeed {
  readonly #listeners = new PrefixListeners<void>()

  /** Call it when the view contains the changes. */
  append({ changes }: Batch): void {
    if (this.#listeners.isEmpty) return
    const changed = new Set<string>()
    for (const change of changes) {
      const key = change.kind === 'put' ? change.entry.key : change.key
      for (const prefix of this.#listeners.prefixesOf(key)) changed.add(prefix)
    }
    for (const prefix of changed) this.#listeners.notify(prefix)
  }

  /** Call it when the view was replaced, which may have changed every key. */
  restart(): void {
    for (const prefix of Array.from(this.#listeners.prefixes())) this.#listeners.notify(prefix)
  }

  subscribe(prefix: string, listener: () => void): () => void {
    return this.#listeners.add(prefix, listener)
  }
}

export type RestartReason = 'restored' | 'compacted'

/**
 * The whole catalog in memory, as of one revision. It changes in synchronous steps: by the batch of
 * the next revision, or by a new view that replaces it. Listeners and waiters are notified after
 * the step.
 */
export class View {
  readonly feed: KvFeed
  readonly namespaceFeed: NamespaceFeed
  readonly keyFeed = new KeyFeed()
  readonly times = new RevisionTimes()
  /** Notified after each step. These listeners must be cheap. */
  readonly steps = new Listeners()
  /** Notified of the writes in each batch. These listeners must be cheap. */
  readonly writes = new Listeners<[AppliedWrite]>()
  /** Notified of each new view, including the first. */
  readonly replacements = new Listeners()
  /** Whether replacement tables are being built, which take memory in addition to this view. */
  isReloading = false
  readonly #waiters: RevisionWaiters
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #restarts = new Set<{ readonly listener: (reason: RestartReason) => void }>()
  #tables: ViewTables | undefined
  #revision = 0

  constructor(waiters: RevisionWaiters, clock: Pick<Clock, 'wallMs'>, limits: FeedLimits) {
    this.feed = new KvFeed(limits)
    this.namespaceFeed = new NamespaceFeed(limits.namespaces)
    this.#waiters = waiters
    this.#clock = clock
  }

  get isBuilt(): boolean {
    return this.#tables !== undefined
  }

  /** The revision of the last change; 0 before the first view is built. */
  get revision(): number {
    return this.#revision
  }

  /** Throws `unavailable` before the first view is built. */
  get tables(): ViewTables {
    if (!this.#tables) throw unavailable('The catalog is still loading; try again in a moment.')
    return this.#tables
  }

  apply(batch: Batch): void {
    if (batch.revision <= this.#revision) return
    const { tables } = this
    const nodes = nodesBefore(batch, tables.namespaces)
    const writesOf = observeWrites(batch, tables)
    const rows = tables.apply(batch.changes)
    this.#revision = batch.revision
    tables.sessions.stamp(batch.revision)
    this.times.append(batch.revision, this.#clock.wallMs())
    this.feed.append(batch, tables.kv)
    this.namespaceFeed.append(batch.revision, { nodes, rows }, tables.namespaces)
    this.keyFeed.append(batch)
    for (const write of writesOf()) this.writes.notify(write)
    this.#waiters.reach(batch.revision)
    this.steps.notify()
  }

  /**
   * Replaces the view. The first view has no `reason`, and does not trigger `onRestart` listeners.
   */
  replace(tables: ViewTables, revision: number, reason?: RestartReason): void {
    this.#tables = tables
    this.#revision = revision
    tables.sessions.stamp(0)
    this.times.restart(revision, this.#clock.wallMs())
    this.feed.restart(revision)
    this.namespaceFeed.restart(revision)
    if (reason) for (const { listener } of Array.from(this.#restarts)) listener(reason)
    this.keyFeed.restart()
    this.replacements.notify()
    this.#waiters.reach(revision)
    this.steps.notify()
  }

  /**
   * Calls `listener` when the view has been replaced, which leaves a gap in the changes of its
   * feeds.
   */
  onRestart(listener: (reason: RestartReason) => void): () => void {
    const own = { listener }
    this.#restarts.add(own)
    return () => {
      this.#restarts.delete(own)
    }
  }
}
