/**
 * Keeps a replica current, with one stream at a time.
 *
 * All times are monotonic times of this node. The age of a page counts from when its request was
 * sent, so a page that waited in a socket does not look fresh.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { OVERLAP_MS, REPEAT_MS, SOURCE_SILENT_MS, SYNC_SILENT_MS } from './constants.ts'
import type { EndMessage, FollowMessage, NextMessage, PageMessage, Send } from './messages.ts'
import type { Replica } from './replica.ts'
import type { Sources } from './sources.ts'

export interface FollowerOptions {
  readonly zone: string
  readonly selection: readonly string[]
  readonly replica: Replica
  readonly sources: Sources
  readonly clock: Clock
  readonly send: Send
}

interface Asking {
  readonly source: string
  readonly request: FollowMessage | NextMessage
  readonly phase: 'opening' | 'syncing' | 'synced'
  readonly askedAtMs: number
  repeatAtMs: number
}

export class Follower {
  /** When the replica last contained every change of its zone. */
  currentAtMs = -Infinity
  /** When the replica last changed. A new source must be more recent, or it would undo changes. */
  changedAtMs = -Infinity
  readonly #options: FollowerOptions
  #asking: Asking | undefined
  #streams: number

  constructor(options: FollowerOptions) {
    this.#options = options
    // Numbers start at the wall time, so that they differ from those of an earlier process.
    this.#streams = options.clock.wallMs()
  }

  get source(): string | undefined {
    return this.#asking?.source
  }

  get phase(): Asking['phase'] | undefined {
    return this.#asking?.phase
  }

  /**
   * Repeats an unanswered request, leaves a silent source, and opens a stream to a better source.
   */
  tick(): void {
    const { replica, sources, clock } = this.#options
    const nowMs = clock.monotonicMs()
    if (this.#asking) this.#sendOrGiveUp(this.#asking, nowMs)
    const source = sources.choose(this)
    if (source === this.source || replica.isBusy) return
    if (source === undefined) this.stop()
    else this.#open(source, nowMs)
  }

  stop(): void {
    this.#asking = undefined
  }

  received(from: string, message: PageMessage | EndMessage): void {
    const asking = this.#asking
    if (asking?.source !== from || asking.request.stream !== message.stream) return
    const after = asking.request.kind === 'zone-next' ? asking.request.after : 0
    if (message.kind === 'zone-end') this.#leave(from)
    else if (message.isIsolated && this.#options.sources.hasOtherThan(from)) this.#leave(from)
    else if (message.after === after) this.#take(asking, message)
  }

  #open(source: string, nowMs: number): void {
    const { zone, selection, replica } = this.#options
    const stream = (this.#streams += 1)
    const asOfMs = Math.max(
      Number.MIN_SAFE_INTEGER,
      Math.ceil(this.changedAtMs + OVERLAP_MS - nowMs),
    )
    const sums = replica.sums.slice()
    this.#ask(source, { kind: 'zone-follow', zone, stream, selection, sums, asOfMs }, 'opening')
  }

  #take({ source, askedAtMs }: Asking, page: PageMessage): void {
    const { zone, replica, clock } = this.#options
    const { stream, copies, sweep = [], isSynced, isLast } = page
    replica.apply(page)
    replica.heardAtMs = Math.max(replica.heardAtMs, askedAtMs + page.asOfMs)
    if (isLast) this.currentAtMs = replica.heardAtMs
    if (copies.length + sweep.length > 0) this.changedAtMs = clock.monotonicMs()
    this.#ask(
      source,
      { kind: 'zone-next', zone, stream, after: page.page },
      isSynced ? 'synced' : 'syncing',
    )
  }

  #ask(source: string, request: Asking['request'], phase: Asking['phase']): void {
    const nowMs = this.#options.clock.monotonicMs()
    this.#asking = { source, request, phase, askedAtMs: nowMs, repeatAtMs: nowMs }
    this.#sendOrGiveUp(this.#asking, nowMs)
  }

  #sendOrGiveUp(asking: Asking, nowMs: number): void {
    const { source, request, phase, askedAtMs, repeatAtMs } = asking
    if (nowMs - askedAtMs > (phase === 'syncing' ? SYNC_SILENT_MS : SOURCE_SILENT_MS))
      this.#leave(source)
    else if (nowMs >= repeatAtMs && this.#options.send(source, request)) {
      asking.repeatAtMs = nowMs + REPEAT_MS
    }
  }

  #leave(source: string): void {
    this.#options.sources.failed(source)
    this.stop()
  }
}
