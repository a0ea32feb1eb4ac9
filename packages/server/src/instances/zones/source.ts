/**
 * Answers the requests of followers. A request waits until there are changes, but at most for a
 * second.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { BATCH_EVERY_MS, BEAT_MS, OUTBOX_MAX } from '../replication/constants.ts'
import { SYNC_SILENT_MS } from './constants.ts'
import type { FollowMessage, NextMessage, PageMessage, Send } from './messages.ts'
import { PagePace } from './page-pace.ts'
import { Stream, type StreamSource, type Item } from './stream.ts'

export interface SourceOptions {
  readonly clock: Clock
  readonly send: Send
  /** Returns undefined if this node cannot serve the request now. */
  readonly listingFor: (request: FollowMessage) => StreamSource | undefined
}

interface Served {
  readonly follower: string
  readonly request: FollowMessage
  readonly stream: Stream
  readonly pace: PagePace
  /** No page is sent before the listing is this recent. */
  readonly notBeforeMs: number
  /** The last page that the follower has acknowledged, and when the acknowledgement arrived. */
  after: number
  askedAtMs: number
  /** The answer, which is kept for a repeated request. */
  answer: PageMessage | undefined
  answerBytes: number
  isSent: boolean
}

export class Source {
  readonly #options: SourceOptions
  /** The open streams, by follower and zone. */
  readonly #served = new Map<string, Served>()
  #pages = 0
  #flushedAtMs = -Infinity
  #isFlushing = false

  constructor(options: SourceOptions) {
    this.#options = options
  }

  /** Queues a change of a zone for its followers. */
  changed(zone: string, item: Item): void {
    for (const { request, stream, answer } of this.#served.values()) {
      if (request.zone !== zone) continue
      stream.changed(item)
      if (!answer) this.#flushSoon()
    }
  }

  received(follower: string, message: FollowMessage | NextMessage): void {
    const { clock, send } = this.#options
    const { zone, stream } = message
    const key = `${follower} ${zone}`
    const isFirst = message.kind === 'zone-follow'
    if (isFirst && this.#served.get(key)?.request.stream !== stream)
      this.#open(key, follower, message)
    const served = this.#served.get(key)
    if (served?.request.stream !== stream) {
      send(follower, { kind: 'zone-end', zone, stream })
      return
    }
    const after = isFirst ? 0 : message.after
    const nowMs = clock.monotonicMs()
    if (after === served.answer?.page) {
      served.after = after
      served.askedAtMs = nowMs
      served.answer = undefined
      served.pace.acknowledged(nowMs)
    }
    if (after !== served.after || (served.answer && served.pace.isInTransit(nowMs))) return
    served.isSent = false
    if (served.answer || served.stream.hasPending) this.#flushSoon()
  }

  /** Sends the pages that are due. Ends streams whose follower is gone or too slow. */
  flush(): void {
    const { clock, send, listingFor } = this.#options
    const nowMs = clock.monotonicMs()
    for (const [key, served] of this.#served) {
      const { follower, request, stream, askedAtMs } = served
      const isOver = nowMs - askedAtMs > SYNC_SILENT_MS || stream.backlog > OUTBOX_MAX
      if (isOver || listingFor(request) !== stream.listing) {
        this.#served.delete(key)
        send(follower, { kind: 'zone-end', zone: request.zone, stream: request.stream })
      } else if (!served.isSent) {
        served.answer ??= this.#duePage(served, nowMs)
        served.isSent = served.answer !== undefined && send(follower, served.answer)
        if (served.isSent) served.pace.sent(served.answerBytes, nowMs)
      }
    }
  }

  #open(key: string, follower: string, request: FollowMessage): void {
    const listing = this.#options.listingFor(request)
    if (!listing) return
    const askedAtMs = this.#options.clock.monotonicMs()
    this.#served.set(key, {
      follower,
      request,
      stream: new Stream(listing, request),
      pace: new PagePace(),
      notBeforeMs: askedAtMs + request.asOfMs,
      after: 0,
      askedAtMs,
      answer: undefined,
      answerBytes: 0,
      isSent: false,
    })
  }

  #duePage(served: Served, nowMs: number): PageMessage | undefined {
    const { request, stream, pace, after, askedAtMs, notBeforeMs } = served
    if (!stream.hasPending && nowMs - askedAtMs < BEAT_MS) return undefined
    const { heardAtMs } = stream.listing
    if (heardAtMs < notBeforeMs) return undefined
    const { content, bytes } = stream.take(pace.maxBytes)
    served.answerBytes = bytes
    this.#pages += 1
    return {
      kind: 'zone-page',
      zone: request.zone,
      stream: request.stream,
      after,
      page: this.#pages,
      asOfMs: Math.floor(heardAtMs - askedAtMs),
      ...content,
    }
  }

  #flushSoon(): void {
    if (this.#isFlushing) return
    this.#isFlushing = true
    const { clock } = this.#options
    clock.after(this.#flushedAtMs + BATCH_EVERY_MS - clock.monotonicMs(), () => {
      this.#isFlushing = false
      this.#flushedAtMs = clock.monotonicMs()
      this.flush()
    })
  }
}
