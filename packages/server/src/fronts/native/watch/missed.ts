/**
 * The revisions that a watcher of the catalog missed, and those that arrive while it catches up. Each
 * step is encoded when the client has accepted the previous one.
 *
 * @module
 */

import {
  STEP_MAX_BYTES,
  STEP_MAX_ENTRIES,
  type TopicSource,
  type PagedTopic,
  type EncodableRevision,
} from './topic-source.ts'
import { joinFrames } from './frames.ts'
import type { Opening, StartOver, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

export interface MissedOptions {
  readonly source: TopicSource
  readonly turns: Turns
  /** The last revision that the watcher knows. */
  readonly revision: number
  /** The changes after it. */
  readonly missed: readonly EncodableRevision[]
}

export class Missed implements Opening {
  readonly isLong = true
  readonly needsChanges = false
  readonly topic: PagedTopic
  readonly #source: TopicSource
  readonly #turns: Turns
  #missed: readonly EncodableRevision[]
  #at = 0
  #revision: number

  constructor(topic: PagedTopic, { source, turns, revision, missed }: MissedOptions) {
    this.topic = topic
    this.#source = source
    this.#turns = turns
    this.#revision = revision
    this.#missed = missed
  }

  mayGoOn(then: () => void): boolean {
    return this.#turns.mayGoOn(then)
  }

  next(): TopicFrame | StartOver | undefined {
    if (this.#at === this.#missed.length) {
      const startOver = this.#readOn()
      if (startOver) return startOver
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

  /** Reads the changes that arrived in the meantime. */
  #readOn(): StartOver | undefined {
    this.topic.flush()
    const more = this.#source.since(this.#revision)
    if (typeof more === 'string') return { startOver: more }
    this.#missed = more
    this.#at = 0
    return undefined
  }
}
