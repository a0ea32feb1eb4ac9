/**
 * Finds the busy resources among those beyond a limit, in constant memory. Pure.
 *
 * An application that has ids in its URLs creates resources without end, and calls most of them
 * once. A table of resources therefore has a reserve, which only busy resources may enter.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import { itemsOf } from '@rollcall/runtime'

/** The checksum of a name, and the calls that count for it. */
export type SavedCalls = readonly [checksum: number, calls: number]

/** The most resources that are tracked. Their saved form takes at most 1,700 bytes. */
const TRACKED_MAX = 100
/** The calls that a resource needs to enter an empty reserve. */
const BUSY_CALLS = 10
/**
 * How often `BUSY_CALLS` doubles as the reserve fills, so that slightly busy resources cannot take
 * the whole reserve.
 */
const DOUBLINGS = 5
const CALLS_MAX = BUSY_CALLS * 2 ** DOUBLINGS

/** Counts calls with the frequent-items algorithm of Misra and Gries, which never overcounts. */
export class WaitingResources {
  readonly #calls: Map<number, number>

  /** `saved` is a result of `saved()`. Values of another form are ignored. */
  constructor(saved?: unknown) {
    this.#calls = new Map(itemsOf(saved).filter(isSavedCalls).slice(0, TRACKED_MAX))
  }

  saved(): SavedCalls[] {
    return [...this.#calls]
  }

  /**
   * Counts calls of a resource. Returns true, and forgets the resource, if it may enter the reserve.
   * `usedRatio` is the part of the reserve that would then be in use; above 1, no resource enters.
   */
  admits(resource: string, calls: number, usedRatio: number): boolean {
    const key = crc32(resource)
    const total = Math.min((this.#calls.get(key) ?? 0) + calls, CALLS_MAX)
    const doublings = Math.min(Math.floor(usedRatio * (DOUBLINGS + 1)), DOUBLINGS)
    if (usedRatio <= 1 && total >= BUSY_CALLS * 2 ** doublings) {
      this.#calls.delete(key)
      return true
    }
    if (total > 0) this.#calls.set(key, total)
    if (this.#calls.size > TRACKED_MAX) this.#dropRarest()
    return false
  }

  /** Lowers all counts by the least count, so that resources without further calls disappear. */
  #dropRarest(): void {
    const least = Math.min(...this.#calls.values())
    for (const [key, calls] of this.#calls) {
      if (calls > least) this.#calls.set(key, calls - least)
      else this.#calls.delete(key)
    }
  }
}

function isSavedCalls(saved: unknown): saved is SavedCalls {
  const numbers = itemsOf(saved)
  return numbers.length === 2 && numbers.every(Number.isSafeInteger)
}
