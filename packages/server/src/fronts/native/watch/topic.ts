/**
 * A topic is something to watch. Each event is encoded once for all watchers of the topic.
 *
 * A watcher first receives a `TopicOpening`, which brings it up to date, and then each change. A
 * long opening is read step by step as the client accepts it. Changes in the meantime are either
 * sent between the steps or included in a later step.
 *
 * @module
 */

import type { ResyncReason, WatchPart } from '@rollcall/protocol'
import type { Turns } from './turns.ts'

/** Events as bytes, shared by all watchers of a topic. */
export interface TopicFrame {
  /** The events before the last one, if any. */
  readonly earlier?: Buffer
  /** The last or only event. */
  readonly event: Buffer
  /** All events with their ids, for watchers that watch only this topic. */
  readonly eventWithId: Buffer
  /** The number of changes in the events; 0 for a snapshot. */
  readonly changes: number
  /** The revision of the catalog after these events. */
  readonly revision?: number
  /**
   * In an opening: whether more frames must follow before the watcher may resume from this point.
   * If undefined, only the next call of `next` can tell.
   */
  readonly more?: boolean
}

/** Means that the watcher cannot continue from its current point and needs a new snapshot. */
export interface StartOver {
  readonly startOver: ResyncReason
}

export interface TopicListener<Change = TopicFrame> {
  change(change: Change): void
  /** Changes are no longer continuous: a new snapshot must follow. */
  restart(reason: ResyncReason): void
}

/** Brings one watcher up to date with one topic. */
export interface TopicOpening {
  readonly topic: WatchTopic
  /** Returns the next frame with the current state; undefined once the watcher is up to date. */
  next(): TopicFrame | StartOver | undefined
  /** Whether a change that arrives now must be sent separately. If not, `next` will include it. */
  readonly needsChanges: boolean
  /** Whether to wait until the client accepts a frame. A short opening is sent at once. */
  readonly isLong: boolean
  /** Returns whether `next` may be called now. If not, calls `then` once `next` may be called. */
  mayGoOn(then: () => void): boolean
}

export interface WatchTopic {
  readonly part: WatchPart
  readonly isWatched: boolean
  /** Reports every later change to `listener`. Sends pending changes to the other listeners first. */
  subscribe(listener: TopicListener): () => void
  /** Returns the whole content. Subscribe before the call. */
  snapshot(): TopicOpening
}

/** Limits of one step of a snapshot or of missed changes. A single value may exceed them. */
export const STEP_MAX_ENTRIES = 1_000
export const STEP_MAX_BYTES = 256 * 1_024

/** The changes that one revision made to the watched part of the catalog. */
export interface EncodableRevision {
  readonly revision: number
  encode(): TopicFrame
}

/** What snapshots and missed changes need of their topic. */
export interface PagedTopic extends WatchTopic {
  /** The cached snapshot, if it fits in one page and nothing has changed since it was read. */
  page: TopicFrame | undefined
  flush(): void
}

/** The source of a catalog topic: changes and snapshots of the part that its watchers requested. */
export interface TopicSource {
  readonly part: Exclude<WatchPart, 'services'>
  /** Reports every later revision. Read the current state right after the call. */
  subscribe(listener: TopicListener<EncodableRevision>): () => void
  /**
   * Returns the changes after `revision`, or the reason why the watcher needs a snapshot instead.
   */
  since(revision: number): readonly EncodableRevision[] | ResyncReason
  /** Returns the whole part, read step by step. Each step first flushes the topic. */
  snapshot(topic: PagedTopic, turns: Turns): TopicOpening
}
