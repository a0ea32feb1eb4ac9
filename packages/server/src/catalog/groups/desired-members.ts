/**
 * How many members a group should have. An autoscaler can follow the number.
 *
 * @module
 */

import type { ElasticSpec } from './group-records.ts'

/** The number falls only if the members that remain could take this many percent of the shards. */
const HEADROOM_PERCENT = 110
/** A node that has restored its instances lacks the newest ones until their next heartbeat. */
const SETTLE_MS = 90_000

/** A group at the time of a plan. */
export interface Load {
  readonly shards: number
  /** `fixed`: a count or a list. `incomplete`: there may be more shards. */
  readonly source: 'fixed' | 'complete' | 'incomplete'
  /** The members that are present. */
  readonly members: number
  /** The number that is published. */
  readonly last: number | undefined
  /** Monotonic. */
  readonly nowMs: number
}

export interface DesiredSize {
  /** Undefined while nothing is known about the shards. */
  readonly members: number | undefined
  /** When the number may fall without another change. */
  readonly againAtMs: number
}

/**
 * Remembers how many members a group has needed within its cooldown. The next coordinator begins
 * anew, which can only delay a fall.
 */
export class Demand {
  /** When each number was last needed. */
  readonly #neededAtMs = new Map<number, number>()
  /** The need since the previous call. */
  #need: number | undefined
  /** When this node took over a number that was published before. */
  #inheritedAtMs: number | undefined

  /**
   * Rises at once. Falls to the greatest need within the cooldown, and only as far as a few more
   * shards would not raise it again. Exceeds the shards only for `min`, or if some may be missing.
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
