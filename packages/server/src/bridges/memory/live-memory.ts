/**
 * Estimates the memory that is live. Only a full collection tells it from garbage, and V8 starts one
 * too late for a leak and never on an idle node. So this asks for one when the answer could matter.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { levelOf, MARKS, nextRefusal, type Level } from './marks.ts'

export interface Heap {
  /** Of the old generation and of the buffers outside the heap, with garbage. */
  usedBytes(): number
  /** Runs a full collection in the background. If one is running, it finishes that in one pause. */
  collect(): Promise<void>
  /** Reports each full collection, until the result is disposed. */
  onCollection(listener: (event: 'started' | 'ended') => void): Disposable
}

/** Just below a mark, the use must grow by this share of the limit between two collections. */
const STEP_SHARE = 0.025
/** Other collections rest so many times as long as the last one took: 2 % of the time. */
const REST_FACTOR = 50
const REST_MIN_MS = 2_000
const REST_MAX_MS = 60_000

export class LiveMemory {
  readonly #heap: Heap
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The least use since the last collection. */
  #leastBytes = 0
  /** The same at the previous look. */
  #earlierBytes = 0
  #bytes = 0
  #level: Level = 'ok'
  /** Until when a running collection is awaited. */
  #busyUntilMs = 0
  #restedAtMs = 0

  constructor(heap: Heap, clock: Pick<Clock, 'monotonicMs'>) {
    this.#heap = heap
    this.#clock = clock
  }

  get bytes(): number {
    return this.#bytes
  }

  get level(): Level {
    return this.#level
  }

  /** Takes the results of collections until the result is disposed. */
  follow(): Disposable {
    return this.#heap.onCollection((event) => {
      this.#note(event)
    })
  }

  look(limitBytes: number): void {
    const usedBytes = this.#heap.usedBytes()
    this.#leastBytes = Math.min(this.#leastBytes, usedBytes)
    // Another thread frees the buffers after a collection, so a rise counts from the second look on.
    this.#bytes = Math.min(this.#leastBytes, this.#earlierBytes)
    this.#earlierBytes = this.#leastBytes
    this.#level = levelOf(this.#bytes / limitBytes, this.#level)
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < this.#busyUntilMs) return
    const usedShare = usedBytes / limitBytes
    const hasGrown = usedShare >= this.#leastBytes / limitBytes + STEP_SHARE
    const mayBeFuller = hasGrown && usedShare >= nextRefusal(this.#level)
    const isHigh = this.#level !== 'ok' || usedShare >= MARKS.high
    if (mayBeFuller || (isHigh && nowMs >= this.#restedAtMs)) void this.collect()
  }

  /** Returns the bytes that are live after a new collection. */
  async collect(): Promise<number> {
    const startedMs = this.#clock.monotonicMs()
    this.#note('started')
    await this.#heap.collect()
    this.#note('ended')
    const endedMs = this.#clock.monotonicMs()
    const restMs = Math.max(REST_MIN_MS, REST_FACTOR * (endedMs - startedMs))
    this.#restedAtMs = endedMs + Math.min(restMs, REST_MAX_MS)
    return this.#leastBytes
  }

  #note(event: 'started' | 'ended'): void {
    this.#busyUntilMs = event === 'started' ? this.#clock.monotonicMs() + REST_MAX_MS : 0
    if (event === 'ended') this.#leastBytes = this.#heap.usedBytes()
  }
}
