/**
 * Delivers changes to all watchers of an engine. Watchers share one in-memory copy of the newest
 * revisions. Each watcher stores only the next revision that it needs, so a slow watcher uses no
 * extra memory. Older revisions come from the engine's log, if the engine has a log.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { countOfFirst } from '@rollcall/runtime'
import type { Batch, Change } from '../engine.ts'

/** The approximate size of a change without its key and value. */
const BYTES_EACH = 100
/** The maximum numbers of revisions and changes that a watcher receives in one step. */
const HANDED_REVISIONS = 1_000
const HANDED_CHANGES = 2_000

export interface FeedOptions {
  /** The current revision. No earlier changes are in memory. */
  readonly revision: number
  /** Limits for the changes kept in memory. At least one revision is kept, whatever its size. */
  readonly keepBytes: number
  readonly keepRevisions: number
  /** While there are watchers, keep only the revisions that some watcher still needs. */
  readonly keepsOnlyUnread?: boolean
  /**
   * Reads batches between two revisions from the log. Returns undefined if some were deleted.
   * Absent: there is no log.
   */
  readonly readLog?: (from: number, before: number) => Promise<readonly Batch[] | undefined>
}

interface Kept {
  readonly batch: Batch
  readonly bytes: number
}

export class RevisionFeed {
  readonly #options: FeedOptions
  #kept: Kept[] = []
  /** The index of the oldest batch. */
  #start = 0
  #bytes = 0
  /** The newest revision that was dropped from memory. All later revisions are in memory. */
  #forgotten: number
  #revision: number
  #generation = 0
  #cutOff: RegistryError | undefined
  readonly #followers = new Set<Follower>()
  readonly #waiting = new Set<() => void>()

  constructor(options: FeedOptions) {
    this.#options = options
    this.#forgotten = options.revision
    this.#revision = options.revision
  }

  /** Passes new revisions to all watchers. */
  publish(batches: readonly Batch[]): void {
    for (const batch of batches) {
      const bytes = batch.changes.reduce((sum, change) => sum + sizeOfChange(change), 0)
      this.#kept.push({ batch, bytes })
      this.#bytes += bytes
      this.#revision = batch.revision
    }
    this.#forget()
    this.#wake()
  }

  /** Ends all watches, because the content was replaced and is now at `revision`. */
  restart(revision: number): void {
    this.#kept = []
    this.#start = 0
    this.#bytes = 0
    this.#forgotten = revision
    this.#revision = revision
    this.#generation += 1
    this.#wake()
  }

  /** Ends all watches with an error, and rejects new ones until it is called with undefined. */
  cutOff(error: RegistryError | undefined): void {
    this.#cutOff = error
    this.#wake()
  }

  watch(fromRevision: number, signal: AbortSignal): AsyncIterable<readonly Batch[]> {
    const generation = this.#generation
    return this.#follow({ next: fromRevision, generation, signal })
  }

  async *#follow(follower: Follower): AsyncGenerator<readonly Batch[]> {
    const { generation, signal } = follower
    this.#followers.add(follower)
    try {
      while (!signal.aborted) {
        const { next } = follower
        if (this.#cutOff) throw this.#cutOff
        if (generation !== this.#generation) throw generationChanged()
        if (next > this.#revision) {
          this.#forget()
          await this.#changed(signal)
          continue
        }
        const part = next > this.#forgotten ? this.#fromMemory(next) : await this.#fromLog(next)
        if (generation !== this.#generation) continue
        if (!part) throw compacted(next)
        follower.next = part.next
        if (part.batches.length > 0) yield part.batches
      }
    } finally {
      this.#followers.delete(follower)
    }
  }

  /** The log is read up to the first revision in memory, so there is no gap. */
  async #fromLog(from: number): Promise<Part | undefined> {
    const before = this.#forgotten + 1
    const batches = await this.#options.readLog?.(from, before)
    return batches && { batches, next: (batches.at(-1)?.revision ?? before - 1) + 1 }
  }

  #fromMemory(from: number): Part {
    const batches: Batch[] = []
    let changes = 0
    const earlier = countOfFirst(this.#kept, ({ batch }) => batch.revision < from, this.#start)
    for (let at = this.#start + earlier; at < this.#kept.length; at += 1) {
      const batch = this.#kept[at]?.batch
      if (!batch) break
      batches.push(batch)
      changes += batch.changes.length
      if (batches.length >= HANDED_REVISIONS || changes >= HANDED_CHANGES) break
    }
    return { batches, next: (batches.at(-1)?.revision ?? this.#revision) + 1 }
  }

  #forget(): void {
    const { keepBytes, keepRevisions, keepsOnlyUnread = false } = this.#options
    const wanted = keepsOnlyUnread ? Array.from(this.#followers, ({ next }) => next) : []
    const needed = wanted.length > 0 ? Math.min(...wanted) : 0
    for (;;) {
      const count = this.#kept.length - this.#start
      const oldest = this.#kept[this.#start]
      if (!oldest || count <= 1) break
      const fits = this.#bytes <= keepBytes && count <= keepRevisions
      if (fits && oldest.batch.revision >= needed) break
      this.#forgotten = oldest.batch.revision
      this.#bytes -= oldest.bytes
      this.#start += 1
    }
    // Remove the dropped half at once, so that each entry is moved only once.
    if (this.#start > this.#kept.length / 2) {
      this.#kept = this.#kept.slice(this.#start)
      this.#start = 0
    }
  }

  #changed(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        this.#waiting.delete(done)
        signal.removeEventListener('abort', done)
        resolve()
      }
      this.#waiting.add(done)
      signal.addEventListener('abort', done, { once: true })
    })
  }

  #wake(): void {
    for (const done of this.#waiting) done()
  }
}

interface Part {
  readonly batches: readonly Batch[]
  /** The next revision that the watcher needs. */
  readonly next: number
}

interface Follower {
  next: number
  readonly generation: number
  readonly signal: AbortSignal
}

function sizeOfChange(change: Change): number {
  if (change.kind === 'delete') return BYTES_EACH + change.key.length
  return BYTES_EACH + change.entry.key.length + change.entry.value.byteLength
}

function compacted(revision: number): RegistryError {
  const message = `The changes from revision ${revision} are no longer stored; read the content again, and watch from there.`
  return new RegistryError('compacted', message, { details: { revision } })
}

function generationChanged(): RegistryError {
  const message = 'The content of the catalog was replaced; read it again, and watch from there.'
  return new RegistryError('generation_changed', message)
}
