/**
 * The connection of one watcher: the order of its events, and the handling of a slow client.
 *
 * Events that the client has not read wait in the queue of the socket. They share memory, so many slow
 * watchers of a topic cost little more than one. When the queue is full, the stream drops further
 * events. Once the client has caught up, it receives a `resync` and a new snapshot.
 *
 * @module
 */

import type { Writable } from 'node:stream'
import type { RegistryError, ResyncEvent, ResyncReason, WatchPart } from '@rollcall/protocol'
import { endStream, frame, idLine, PREAMBLE } from '../../../http/event-stream.ts'
import { LONG_BYTES } from '../../../http/connections/unread-answers.ts'
import type { TopicOpening, WatchTopic, TopicFrame } from './topic.ts'
import { NOTHING_ID } from './watch-id.ts'
import type { WatchQueues } from './watch-queues.ts'

export interface WatchStreamOptions {
  /**
   * The HTTP response. It already batches the writes of one event loop turn. Do not cork it:
   * Node.js 24 may then never emit `drain`.
   */
  readonly raw: Writable
  readonly topics: readonly WatchTopic[]
  /**
   * Returns the event id that covers everything that the topics have delivered. `sent` has the last
   * revision that this stream has sent for each part of the catalog.
   */
  readonly deliveredToken: (sent: ReadonlyMap<WatchPart, number>) => string
  readonly queueMaxChanges: number
  readonly queueMaxBytes: number
  readonly queues: WatchQueues
  /** Counts a long event as unread, until the returned function is called. */
  readonly trackUnread: (bytes: Buffer) => () => void
  readonly onResync: (reason: ResyncReason) => void
}

/**
 * The steps that a stream takes before it sends only changes: openings, and `resync` events that
 * give the reason for a new snapshot.
 */
export type WatchPlan = readonly (TopicOpening | ResyncEvent)[]

/**
 * An id line that replaces the client's last event id. If the client resumed from its old id after
 * half of a snapshot, it would receive changes to a state that it has discarded.
 */
const RESYNC_ID = idLine(NOTHING_ID)

/** After this many pings without any read, the client counts as disconnected, even if TCP has not noticed. */
const PINGS_MISSED_MAX = 4

export class WatchStream {
  readonly #options: WatchStreamOptions
  readonly #unsubscribes: (() => void)[] = []
  readonly #releases: (() => void)[] = []
  #plan: (TopicOpening | ResyncEvent)[] = []
  readonly #sent = new Map<WatchPart, number>()
  #queuedChanges = 0
  #queuedBytes = 0
  #isBehind = false
  #pingsMissed = 0

  constructor(options: WatchStreamOptions) {
    this.#options = options
    options.raw.on('drain', () => {
      this.#caughtUp()
    })
  }

  /** Whether the stream watches a part of the node. */
  isOf(part: WatchTopic['part']): boolean {
    return this.#options.topics.some((topic) => topic.part === part)
  }

  /** Whether the client has been sent everything, with no event still queued or planned. */
  hasSentAll(): boolean {
    return !this.#isBehind && this.#plan.length === 0 && this.#queuedBytes === 0
  }

  /** Subscribes to the topics. Changes before the call are not sent, so read the current state right after. */
  subscribe(): void {
    for (const topic of this.#options.topics) {
      const unsubscribe = topic.subscribe({
        change: (change) => {
          this.#change(topic, change)
        },
        restart: (reason) => {
          this.#restart(topic, reason)
        },
      })
      this.#unsubscribes.push(unsubscribe)
    }
  }

  /** Starts the stream with the plan; changes follow. */
  open(plan: WatchPlan): void {
    this.#options.raw.write(PREAMBLE)
    this.#plan = [...plan]
    this.#goOn()
  }

  /** Sends a ping. Closes the connection if the client has stopped reading. */
  ping(bytes: Buffer): void {
    const { raw } = this.#options
    if (!raw.writableNeedDrain) {
      this.#pingsMissed = 0
      raw.write(bytes)
      return
    }
    this.#pingsMissed += 1
    if (this.#pingsMissed >= PINGS_MISSED_MAX) raw.destroy()
  }

  end(reason: RegistryError): void {
    this.stop()
    endStream(this.#options.raw, reason)
  }

  /** Unsubscribes from the topics. The connection is closed or about to close. */
  stop(): void {
    this.#plan = []
    for (const unsubscribe of this.#unsubscribes.splice(0)) unsubscribe()
    this.#release()
  }

  #change(topic: WatchTopic, change: TopicFrame): void {
    if (this.#isBehind || (this.#plan.length > 0 && this.#isPlanned(topic))) return
    const { queueMaxBytes, queueMaxChanges, queues } = this.#options
    const bytes = this.#queuedBytes + change.eventWithId.length
    const changes = this.#queuedChanges + change.changes
    const isFull = (): boolean =>
      bytes > queueMaxBytes || changes > queueMaxChanges || !queues.hasRoom(change.eventWithId)
    // An empty queue accepts a change of any size, since a very large change could otherwise never
    // be sent.
    if (this.#queuedBytes > 0 && isFull()) {
      this.#isBehind = true
      this.#plan = []
      return
    }
    if (this.#write(topic, change, this.#plan.length === 0)) return
    this.#queuedBytes = bytes
    this.#queuedChanges = changes
  }

  /** Whether the plan will include a change of the topic that arrives now. */
  #isPlanned(topic: WatchTopic): boolean {
    const [current] = this.#plan
    return this.#plan.some(
      (step) => isOpening(step) && step.topic === topic && !(step === current && step.needsChanges),
    )
  }

  #restart(topic: WatchTopic, reason: ResyncReason): void {
    if (this.#isBehind) return
    this.#planAnew(topic, reason)
    if (!this.#options.raw.writableNeedDrain) this.#goOn()
  }

  /** Moves a topic to the end of the plan, with a new snapshot. */
  #planAnew(topic: WatchTopic, reason: ResyncReason): void {
    const { topics } = this.#options
    const others = this.#plan.filter((step) => !isOpening(step) || step.topic !== topic)
    const isOnly = topics.every(({ part }) => part === topic.part)
    const resync = isOnly ? { reason } : { reason, part: topic.part }
    this.#plan = [...others, resync, topic.snapshot()]
  }

  #release(): void {
    const { queues, raw } = this.#options
    queues.clear(raw)
    for (const release of this.#releases.splice(0)) release()
  }

  #caughtUp(): void {
    this.#pingsMissed = 0
    this.#release()
    this.#queuedBytes = 0
    this.#queuedChanges = 0
    if (this.#isBehind) {
      this.#isBehind = false
      this.#plan = [{ reason: 'slow' }, ...this.#options.topics.map((topic) => topic.snapshot())]
    }
    this.#goOn()
  }

  /** Sends the planned steps as long as the client accepts them. Continues after `drain`. */
  #goOn(): void {
    for (let step = this.#plan[0]; step; step = this.#plan[0]) {
      if (!this.#take(step)) break
    }
  }

  /** Sends one step of the plan. Returns whether another may follow at once. */
  #take(step: TopicOpening | ResyncEvent): boolean {
    const { raw, onResync } = this.#options
    if (!isOpening(step)) {
      this.#plan.shift()
      onResync(step.reason)
      raw.write(RESYNC_ID)
      raw.write(frame('resync', step))
      return true
    }
    if (!step.mayGoOn(() => this.#goOn())) return false
    const next = step.next()
    // `next` may have flushed changes that exceeded the queue and replaced the plan.
    if (this.#plan[0] !== step) return true
    if (!next) {
      this.#plan.shift()
      return true
    }
    if ('startOver' in next) {
      this.#planAnew(step.topic, next.startOver)
      return true
    }
    const isWhole = this.#plan.length === 1 && next.more !== true
    // Remove a finished step before its last frame is written, so that later changes have an id.
    if (next.more === false) this.#plan.shift()
    const isTaken = this.#write(step.topic, next, isWhole)
    return isTaken || !step.isLong
  }

  /**
   * Writes events. The last event gets an id if the client may resume from it. In a stream with
   * several topics, the id covers all topics, so no id is sent until the first snapshots are
   * complete.
   */
  #write(topic: WatchTopic, frame: TopicFrame, mayResume: boolean): boolean {
    const { raw, topics, deliveredToken } = this.#options
    const { earlier, event, eventWithId, revision } = frame
    if (revision !== undefined) this.#sent.set(topic.part, revision)
    if (mayResume && topics.length === 1) return this.#send(eventWithId)
    if (earlier) this.#send(earlier)
    if (mayResume) raw.write(idLine(deliveredToken(this.#sent)))
    return this.#send(event)
  }

  #send(bytes: Buffer): boolean {
    const { raw, trackUnread, queues } = this.#options
    if (raw.write(bytes)) return true
    if (bytes.length >= LONG_BYTES) this.#releases.push(trackUnread(bytes))
    else queues.add(raw, bytes)
    return false
  }
}

function isOpening(step: TopicOpening | ResyncEvent): step is TopicOpening {
  return 'next' in step
}
