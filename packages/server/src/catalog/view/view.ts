import { Listeners, type Clock } from '@rollcall/runtime'
import type { RingLimits } from '../collections/change-ring.ts'
import type { Batch } from '../engine.ts'
import { KvFeed } from '../kv/kv-feed.ts'
import { nodesBefore } from '../namespaces/nodes-before.ts'
import { NamespaceFeed } from '../namespaces/namespace-feed.ts'
import { unavailable } from '../refusals.ts'
import { RevisionTimes } from './revision-times.ts'
import type { RevisionWaiters } from './revision-waiters.ts'
import { KeyFeed } from './key-feed.ts'
import type { ViewTables } from './tables.ts'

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
  /** After each step. Its listeners must be cheap. */
  readonly steps = new Listeners()
  /** For each new view, also for the first. */
  readonly replacements = new Listeners()
  readonly #waiters: RevisionWaiters
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #restarts = new Set<{ readonly listener: (reason: RestartReason) => void }>()
  #tables: ViewTables | undefined
  #revision = 0

  constructor(waiters: RevisionWaiters, clock: Pick<Clock, 'wallMs'>, ring: RingLimits) {
    this.feed = new KvFeed(ring)
    this.namespaceFeed = new NamespaceFeed(ring)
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
    const rows = tables.apply(batch.changes)
    this.#revision = batch.revision
    tables.sessions.stamp(batch.revision)
    this.times.append(batch.revision, this.#clock.wallMs())
    this.feed.append(batch, tables.kv)
    this.namespaceFeed.append(batch.revision, { nodes, rows }, tables.namespaces)
    this.keyFeed.append(batch)
    this.#waiters.reach(batch.revision)
    this.steps.notify()
  }

  /** Replaces the view. Without a reason, it is the first one, and `onRestart` reports nothing. */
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

  /** Calls `listener` when the view was replaced, so that the changes of its feeds have a gap. */
  onRestart(listener: (reason: RestartReason) => void): () => void {
    const own = { listener }
    this.#restarts.add(own)
    return () => {
      this.#restarts.delete(own)
    }
  }
}
