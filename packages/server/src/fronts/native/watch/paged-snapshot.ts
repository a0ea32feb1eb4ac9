import type { TopicOpening, PagedTopic, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

/** One page of a snapshot, and whether more pages follow for the same prefix or path. */
export interface SnapshotStep {
  readonly frame: TopicFrame
  readonly more: boolean
}

/**
 * A snapshot of some prefixes or paths, page by page. A page is read when the client has accepted
 * the previous page, so a snapshot of a million keys is never in memory as a whole. Each page shows
 * the state at the time when it was read. Later changes are sent between the pages, so a client
 * that applies all events in order ends up with the current state.
 */
export abstract class PagedSnapshot implements TopicOpening {
  readonly isLong = true
  readonly topic: PagedTopic
  readonly #roots: readonly string[]
  readonly #turns: Turns
  #at = 0
  needsChanges = false

  constructor(topic: PagedTopic, turns: Turns, roots: readonly string[]) {
    this.topic = topic
    this.#turns = turns
    this.#roots = roots
  }

  mayGoOn(then: () => void): boolean {
    return this.#turns.mayGoOn(then)
  }

  next(): TopicFrame | undefined {
    const root = this.#roots[this.#at]
    if (root === undefined) return undefined
    // Send collected changes first, since the page already contains them.
    this.topic.flush()
    const isWhole = this.#roots.length === 1 && !this.needsChanges
    this.needsChanges = true
    if (isWhole && this.topic.page) {
      this.#at += 1
      return this.topic.page
    }
    const { frame, more } = this.read(root)
    if (!more) this.#at += 1
    const page = { ...frame, more: this.#at < this.#roots.length }
    if (isWhole && !more && this.topic.isWatched) this.topic.page = page
    return page
  }

  /** Reads the next page of a prefix or path. */
  protected abstract read(root: string): SnapshotStep
}
