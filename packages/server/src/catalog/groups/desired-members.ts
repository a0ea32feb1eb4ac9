/**
 * Computes how many members a group should have. An autoscaler can follow this number.
 *
 * @module
 */

import type { ElasticSpec } from './group-records.ts'

/**
 * The desired size falls only if the remaining members could handle this percentage of the shards.
 */
const HEADROOM_PERCENT = 110
/**
 * The longest time that a new coordinator waits for missing shards before lowering the desired
 * size. A node that has restored its instances lacks the newest instances until their next
 * heartbeat.
 */
const SETTLE_MS = 90_000

/** The load of a group at the time of a plan. */
export interface Load {
  readonly shards: number
  /**
   * `fixed`: the shards are given as a count or a list. `incomplete`: more shards may exist than
   * are known.
   */
  readonly source: 'fixed' | 'complete' | 'incomplete'
  /** The members that are present. */
  readonly members: number
  /** The desired size that is currently published. */
  readonly last: number | undefined
  /** The current time on the monotonic clock. */
  readonly nowMs: number
}

export interface DesiredSize {
  /** The desired number of members. Undefined while nothing is known about the shards. */
  readonly members: number | undefined
  /** When to compute the size again, because it may then fall even if nothing else changes. */
  readonly againAtMs: number
}

/**
 * Remembers how many members a group has needed during its cooldown period. A new coordinator
 * starts without this history, which can only delay a scale-down.
 */
export class Demand {
  /** For each group size, when that size was last needed. */
  readonly #neededAtMs = new Map<number, number>()
  /** The group size that the previous call found to be needed. */
  #need: number | undefined
  /** When this node took over a desired size that had already been published. */
  #inheritedAtMs: number | undefined

  /**
   * Computes the desired size. The size rises immediately. It falls no lower than the highest need
   * during the cooldown, and leaves headroom so that a few more shards do not raise it again. It
   * exceeds the number of shards only to reach `min`, or if some shards may be missing.
   */
  next({ shardsPerMember, min, max, cooldownMs }: ElasticSpec, load: Load): DesiredSize {
    const { shards, source, last, nowMs } = load
    const bounded = (members: number) => Math.min(max, Math.max(min, members))
    const needed = Math.ceil(shards / shardsPerMember)
    this.#inheritedAtMs ??= last === undefined ? -Infinity : nowMs
    const settledAtMs = this.#inheritedAtMs + Math.min(cooldownMs, SETTLE_MS)
    const isSettling = source !== 'fixed' && nowMs < settledAtMs
    const isCertain = source !== 'incomplete' && !isSettling
    if (!isCertain && last === undefined && shards === 0) {
      return { members: undefined, againAtMs: Infinity }
    }

    const before = last ?? (isCertain ? 0 : load.members)
    const roomy = Math.ceil((shards * HEADROOM_PERCENT) / (100 * shardsPerMember))
    this.#neededAtMs.set(this.#need ?? bounded(before), nowMs)
    this.#need = bounded(source === 'incomplete' ? Math.max(before, roomy) : roomy)
    for (const [need, atMs] of this.#neededAtMs) {
      if (need <= this.#need || atMs + cooldownMs <= nowMs) this.#neededAtMs.delete(need)
    }
    const peak = Math.max(this.#need, ...this.#neededAtMs.keys())
    const kept = isCertain ? Math.min(before, peak, shards) : before
    const peakEndsAtMs = (this.#neededAtMs.get(peak) ?? Infinity) + cooldownMs
    return {
      members: bounded(Math.max(needed, kept)),
      againAtMs: Math.min(peakEndsAtMs, isSettling ? settledAtMs : Infinity),
    }
  }
}
