/**
 * Turns the measurement of a node's memory into the level that the node announces. The level is lower
 * than the measurement where a refusal would protect nothing.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { LiveMemory } from './live-memory.ts'
import { levelOf, reaches, type Level } from './marks.ts'

export interface LevelFacts {
  readonly limitBytes: number
  /** The node's share of its container or machine. It is at least `limitBytes`. */
  readonly machineLimitBytes: number
  /** The total size of the large values, which are stored outside the heap. */
  readonly largeValueBytes: number
  /** Whether the node is building a second view of the catalog. */
  readonly isReloading: boolean
}

type Measurement = Pick<LiveMemory, 'level' | 'storedBytes' | 'measuredAtMs'>

/** Once large values of this share of the limit have been deleted, the measurement is outdated. */
const DELETED_SHARE = 0.01

export class OwnLevel {
  readonly #live: Measurement
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #level: Level = 'ok'
  #offHeapBytes = 0
  #largeValuePeakBytes = 0
  /** A collection that started before this time has counted memory that is about to be freed. */
  #outdatedAtMs = Number.NEGATIVE_INFINITY
  /**
   * The measurement time as of the previous update, because another thread frees buffers shortly
   * after a collection.
   */
  #measuredAtMs = 0

  constructor(live: Measurement, clock: Pick<Clock, 'monotonicMs'>) {
    this.#live = live
    this.#clock = clock
  }

  /**
   * The bytes of measured large values that fit into the machine's memory beyond the heap limit.
   */
  get offHeapBytes(): number {
    return this.#offHeapBytes
  }

  /** Returns the level to announce. Call it after each measurement. */
  update(facts: LevelFacts): Level {
    const { limitBytes, machineLimitBytes, largeValueBytes, isReloading } = facts
    const hasDeleted = largeValueBytes < this.#largeValuePeakBytes - DELETED_SHARE * limitBytes
    if (hasDeleted || largeValueBytes > this.#largeValuePeakBytes) {
      this.#largeValuePeakBytes = largeValueBytes
    }
    // Below the mark for leases, large values do not affect the level.
    if (isReloading || (hasDeleted && reaches(this.#live.level, 'leases'))) {
      this.#outdatedAtMs = this.#clock.monotonicMs()
    }
    const level = this.#measuredLevel(facts)
    const isCurrent = this.#measuredAtMs > this.#outdatedAtMs
    this.#level = isCurrent ? level : lowerOf(level, this.#level)
    const offHeapBytes = Math.min(largeValueBytes, machineLimitBytes - limitBytes)
    this.#offHeapBytes = isCurrent ? offHeapBytes : Math.max(offHeapBytes, this.#offHeapBytes)
    this.#measuredAtMs = this.#live.measuredAtMs
    return this.#level
  }

  #measuredLevel({ limitBytes, machineLimitBytes, largeValueBytes }: LevelFacts): Level {
    const { level: measured, storedBytes } = this.#live
    // The measured level persists until memory use is clearly below its mark, even if that level
    // was never announced. So also derive the level from the announced level, and take the lower.
    const level = lowerOf(measured, levelOf(storedBytes / limitBytes, this.#level))
    // Large values cannot exhaust the heap. They stop leases and instances only if they fill the machine.
    const heapShare = (storedBytes - largeValueBytes) / limitBytes
    const danger = levelOf(Math.max(heapShare, storedBytes / machineLimitBytes), this.#level)
    return lowerOf(level, reaches(danger, 'data') ? danger : 'data')
  }
}

function lowerOf(one: Level, other: Level): Level {
  return reaches(one, other) ? other : one
}
