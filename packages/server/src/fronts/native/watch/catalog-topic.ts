/**
 * A part of the catalog, shared by all its watchers: each event is encoded once.
 *
 * Revisions that arrive together are sent in one write to each watcher. With many watchers, the
 * topic collects changes for a moment: a thousand writes to a thousand sockets each second are more
 * than the event loop can handle, and heartbeats share it.
 *
 * @module
 */

import type { ResyncReason } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { joinFrames } from './frames.ts'
import {
  STEP_MAX_BYTES,
  STEP_MAX_ENTRIES,
  type EncodableRevision,
  type TopicOpening,
  type PagedTopic,
  type StartOver,
  type TopicFrame,
  type TopicListener,
  type TopicSource,
} from './topic.ts'
import type { Turns } from './turns.ts'

interface CatalogTopicOptions {
  readonly source: TopicSource
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  /** Schedules the reads of snapshots. */
  readonly turns: Turns
}

/** The most socket writes that one topic may cause per millisecond. */
const WRITES_PER_MS = 50
/** The longest delay of a change. */
const COLLECT_MAX_MS = 100
/** Collected changes beyond this size are sent at once. */
const COLLECT_MAX_BYTES = 256 * 1_024

export class CatalogTopic implements PagedTopic {
  readonly #options: CatalogTopicOptions
  readonly #listeners = new Set<TopicListener>()
  #unsubscribe: (() => void) | undefined
  readonly #collected: TopicFrame[] = []
  #collectedBytes = 0
  #cancelFlush: (() => void) | undefined
  #flushedAtMs = Number.NEGATIVE_INFINITY
  page: TopicFrame | undefined

  constructor(options: CatalogTopicOptions) {
    this.#options = options
  }

  get part(): TopicSource['part'] {
    return this.#options.source.part
  }

  get isWatched(): boolean {
    return this.#listeners.size > 0
  }

  subscribe(listener: TopicListener): () => void {
    if (this.#unsubscribe) this.flush()
    else {
      this.#unsubscribe = this.#options.source.subscribe({
        change: (changes) => this.#take(changes),
        restart: (reason) => this.#restart(reason),
      })
    }
    this.#listeners.add(listener)
    return () => {
      this.#listeners.delete(listener)
      if (this.isWatched) return
      this.#unsubscribe?.()
      this.#unsubscribe = undefined
      this.#forget()
    }
  }

  snapshot(): TopicOpening {
    const { source, turns } = this.#options
    return source.snapshot(this, turns)
  }

  /**
   * Returns the changes after `revision`, or the reason why the watcher needs a snapshot instead.
   */
  missed(revision: number): TopicOpening | ResyncReason {
    const missed = this.#options.source.since(revision)
    return typeof missed === 'string'
      ? missed
      : new Missed(this, this.#options, { revision, missed })
  }

  /** Sends the collected changes to the watchers. */
  flush(): void {
    const all = joinFrames(this.#takeCollected())
    if (!all) return
    this.#flushedAtMs = this.#options.clock.monotonicMs()
    for (const listener of this.#listeners) listener.change(all)
  }

  #take(changes: EncodableRevision): void {
    this.page = undefined
    const encoded = changes.encode()
    this.#collected.push(encoded)
    this.#collectedBytes += encoded.eventWithId.length
    if (this.#collectedBytes > COLLECT_MAX_BYTES) this.flush()
    else if (!this.#cancelFlush) this.#flushSoon()
  }

  #flushSoon(): void {
    const { clock } = this.#options
    const everyMs = Math.min(Math.floor(this.#listeners.size / WRITES_PER_MS), COLLECT_MAX_MS)
    const restMs = this.#flushedAtMs + everyMs - clock.monotonicMs()
    if (everyMs > 0 && restMs > 0) {
      this.#cancelFlush = clock.after(restMs, () => {
        this.flush()
      })
      return
    }
    // Include the changes of the same turn, such as the other commits of a group.
    let isCancelled = false
    this.#cancelFlush = () => {
      isCancelled = true
    }
    queueMicrotask(() => {
      if (!isCancelled) this.flush()
    })
  }

  #restart(reason: ResyncReason): void {
    this.#forget()
    for (const listener of Array.from(this.#listeners)) listener.restart(reason)
  }

  #forget(): void {
    this.#takeCollected()
    this.page = undefined
  }

  #takeCollected(): TopicFrame[] {
    this.#cancelFlush?.()
    this.#cancelFlush = undefined
    this.#collectedBytes = 0
    return this.#collected.splice(0)
  }
}

/**
 * The revisions that a watcher of the catalog missed, and those that arrive while it catches up. Each
 * step is encoded when the client has accepted the previous one.
 */
class Missed implements TopicOpening {
  readonly isLong = true
  readonly needsChanges = false
  readonly topic: PagedTopic
  readonly #options: CatalogTopicOptions
  #missed: readonly EncodableRevision[]
  #at = 0
  /** The last revision that the watcher knows. */
  #revision: number

  constructor(
    topic: PagedTopic,
    options: CatalogTopicOptions,
    { revision, missed }: { revision: number; missed: readonly EncodableRevision[] },
  ) {
    this.topic = topic
    this.#options = options
    this.#revision = revision
    this.#missed = missed
  }

  mayGoOn(then: () => void): boolean {
    return this.#options.turns.mayGoOn(then)
  }

  next(): TopicFrame | StartOver | undefined {
    if (this.#at === this.#missed.length) {
      // Reads the changes that arrived in the meantime.
      this.topic.flush()
      const more = this.#options.source.since(this.#revision)
      if (typeof more === 'string') return { startOver: more }
      this.#missed = more
      this.#at = 0
    }
    const frames: TopicFrame[] = []
    let bytes = 0
    while (frames.length < STEP_MAX_ENTRIES && bytes < STEP_MAX_BYTES) {
      const missed = this.#missed[this.#at]
      if (!missed) break
      const encoded = missed.encode()
      this.#at += 1
      this.#revision = missed.revision
      frames.push(encoded)
      bytes += encoded.eventWithId.length
    }
    return joinFrames(frames)
  }
}
