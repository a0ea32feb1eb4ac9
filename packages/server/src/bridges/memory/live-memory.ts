/**
 * Estimates the memory of the stored data, which is the live memory minus the working memory.
 *
 * Only a full garbage collection distinguishes live memory from garbage. V8 starts a collection too
 * late to catch a leak, and never on an idle node, so this class requests a collection when the
 * result could matter.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { levelOf, MARKS, nextRefusal, type Level } from './marks.ts'
import { CEILING, type WorkingMemory } from './working-memory.ts'

export interface Heap {
  /** The size of the old generation and of the buffers outside the heap, including garbage. */
  usedBytes(): number
  /**
   * Runs a full collection in the background. If a collection is already running, may finish it in
   * one pause.
   */
  collect(): Promise<void>
  /** Pauses the process, and frees all garbage. */
  collectInPause(): void
  /** Reports each full collection to the listener, until the returned object is disposed. */
  onCollection(listener: (event: 'started' | 'ended') => void): Disposable
}

/**
 * Just below a mark, memory use must grow by this share of the limit before another collection is
 * requested.
 */
const STEP_SHARE = 0.025
/**
 * Collections that are not triggered by such growth wait this many times the duration of the last
 * collection, so they take 2 % of the time.
 */
const REST_FACTOR = 50
const REST_MIN_MS = 2_000
const REST_MAX_MS = 60_000
/**
 * A collection is overdue after this time. A collection that has a core to itself needs about a
 * fifth of it.
 */
const OVERDUE = { baseMs: 2_000, bytesPerMs: 100_000 } as const

interface Sizes {
  readonly liveBytes: number
  /** Negative if the estimates of the working memory are far too high. */
  readonly storedBytes: number
}

const NOTHING: Sizes = { liveBytes: 0, storedBytes: 0 }

export class LiveMemory {
  readonly #heap: Heap
  readonly #working: WorkingMemory
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The smallest sizes since the last collection. */
  #least = NOTHING
  /** The value of `#least` at the previous measurement. */
  #previous = NOTHING
  #sizes = NOTHING
  #level: Level = 'ok'
  /** Until this time, a collection is assumed to be running. */
  #busyUntilMs = 0
  #restedAtMs = 0
  #startedAtMs = 0
  #measuredAtMs = 0

  constructor(heap: Heap, working: WorkingMemory, clock: Pick<Clock, 'monotonicMs'>) {
    this.#heap = heap
    this.#working = working
    this.#clock = clock
  }

  /** The live memory. Before the first collection, it includes garbage. */
  get liveBytes(): number {
    return this.#sizes.liveBytes || this.#heap.usedBytes()
  }

  /** The memory of the stored data. Before the first collection, it includes garbage. */
  get storedBytes(): number {
    const { storedBytes } = this.#sizes.liveBytes > 0 ? this.#sizes : this.#current()
    return Math.max(0, storedBytes)
  }

  /**
   * When the last finished collection started. Memory that was freed after that may still be
   * counted.
   */
  get measuredAtMs(): number {
    return this.#measuredAtMs
  }

  get level(): Level {
    return this.#level
  }

  /** Follows the results of all collections, until the returned object is disposed. */
  follow(): Disposable {
    return this.#heap.onCollection((event) => {
      this.#note(event)
    })
  }

  /** Updates the level for the given limit, which may be the limit of a smaller node. */
  measure(limitBytes: number): void {
    const current = this.#current()
    this.#least = leastOf(this.#least, current)
    // Another thread frees the buffers after a collection, so a rise counts only from the second
    // measurement on.
    this.#sizes = leastOf(this.#least, this.#previous)
    this.#previous = this.#least
    this.#level = levelOf(this.#sizes.storedBytes / limitBytes, this.#level)
    if (this.#isHeldUp(current, limitBytes)) this.#collectInPause()
    else if (this.#needsCollection(current, limitBytes)) void this.collect()
  }

  /**
   * Fits the working memory into the room that the stored data leaves. `offHeapBytes` of the stored
   * data are not counted.
   */
  fitWorkingMemory(offHeapBytes: number): void {
    const { storedBytes } = this.#sizes
    this.#working.fitBeside(storedBytes - Math.min(offHeapBytes, Math.max(0, storedBytes)))
  }

  /** Runs a collection, and returns the size of the stored data after it. */
  async collect(): Promise<number> {
    const startedMs = this.#clock.monotonicMs()
    this.#note('started')
    await this.#heap.collect()
    this.#note('ended')
    const endedMs = this.#clock.monotonicMs()
    const restMs = Math.max(REST_MIN_MS, REST_FACTOR * (endedMs - startedMs))
    this.#restedAtMs = endedMs + Math.min(restMs, REST_MAX_MS)
    return Math.max(0, this.#least.storedBytes)
  }

  /**
   * Whether a background collection is overdue and must be finished in a pause. On a busy node with
   * one core, a collection can take ten seconds. All garbage created in that time survives the
   * collection, and would then count as stored data, or fill the container.
   */
  #isHeldUp(current: Sizes, limitBytes: number): boolean {
    const nowMs = this.#clock.monotonicMs()
    const dueMs = this.#startedAtMs + OVERDUE.baseMs + current.liveBytes / OVERDUE.bytesPerMs
    if (nowMs >= this.#busyUntilMs || nowMs < dueMs) return false
    return (
      current.storedBytes / limitBytes >= nextRefusal(this.#level) ||
      current.liveBytes >= CEILING * this.#working.limitBytes
    )
  }

  #collectInPause(): void {
    this.#working.resetPeak()
    this.#heap.collectInPause()
    this.#note('ended')
  }

  #needsCollection(current: Sizes, limitBytes: number): boolean {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < this.#busyUntilMs) return false
    const share = current.storedBytes / limitBytes
    const hasGrown = share >= this.#least.storedBytes / limitBytes + STEP_SHARE
    if (hasGrown && share >= nextRefusal(this.#level)) return true
    // When working memory runs short, its budget needs a recent measurement of the stored data.
    const ownLimitBytes = this.#working.limitBytes
    const countedBytes = this.#sizes.storedBytes + this.#working.heldBytes
    const isShort =
      current.liveBytes >= CEILING * ownLimitBytes || countedBytes >= MARKS.leases * ownLimitBytes
    return (this.#level !== 'ok' || share >= MARKS.high || isShort) && nowMs >= this.#restedAtMs
  }

  /** Returns the sizes including garbage. */
  #current(workingBytes = this.#working.heldBytes): Sizes {
    const liveBytes = this.#heap.usedBytes()
    return { liveBytes, storedBytes: liveBytes - workingBytes }
  }

  #note(event: 'started' | 'ended'): void {
    if (event === 'started') {
      const nowMs = this.#clock.monotonicMs()
      // V8 reports several steps of one collection as its start.
      if (nowMs >= this.#busyUntilMs) {
        this.#working.resetPeak()
        this.#startedAtMs = nowMs
      }
      this.#busyUntilMs = nowMs + REST_MAX_MS
      return
    }
    this.#busyUntilMs = 0
    // V8 now sweeps in the background. Starting another collection would finish that in one pause.
    this.#restedAtMs = Math.max(this.#restedAtMs, this.#clock.monotonicMs() + REST_MIN_MS)
    this.#measuredAtMs = this.#startedAtMs
    // Working memory that was freed during the collection may have survived it.
    this.#least = this.#current(this.#working.peakBytes)
  }
}

function leastOf(one: Sizes, other: Sizes): Sizes {
  return {
    liveBytes: Math.min(one.liveBytes, other.liveBytes),
    storedBytes: Math.min(one.storedBytes, other.storedBytes),
  }
}
