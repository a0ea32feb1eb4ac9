/**
 * The source of a catalog topic: changes and snapshots of the part that its watchers requested.
 *
 * @module
 */

import type { ResyncReason, WatchPart } from '@rollcall/protocol'
import type { Opening, WatchTopic, TopicFrame } from './topic.ts'
import type { Turns } from './turns.ts'

/** Limits of one step of a snapshot or of missed changes. A single value may exceed them. */
export const STEP_MAX_ENTRIES = 1_000
export const STEP_MAX_BYTES = 256 * 1_024

/** The changes that one revision made to the part. */
export interface EncodableRevision {
  readonly revision: number
  encode(): TopicFrame
}

export interface SourceListener {
  change(changes: EncodableRevision): void
  /** Changes are no longer continuous: a new snapshot must follow. */
  restart(reason: ResyncReason): void
}

/** What snapshots and missed changes need of their topic. */
export interface PagedTopic extends WatchTopic {
  readonly page: TopicFrame | undefined
  keepPage(page: TopicFrame): void
  flush(): void
}

export interface TopicSource {
  readonly part: Exclude<WatchPart, 'services'>
  /** Reports every later revision. Read the current state right after the call. */
  subscribe(listener: SourceListener): () => void
  /** Returns the changes after `revision`, or the reason why only a snapshot helps. */
  since(revision: number): readonly EncodableRevision[] | ResyncReason
  /** Returns the whole part, read step by step. Each step first flushes the topic. */
  snapshot(topic: PagedTopic, turns: Turns): Opening
}
