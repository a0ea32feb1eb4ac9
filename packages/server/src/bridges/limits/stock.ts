/**
 * Counts how much a plane holds under the names that each principal may write. It scans the plane
 * once, in time slices, and then follows the plane's changes.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import type { Rights } from '../../security/index.ts'
import { Tally } from './tally.ts'

export interface CensusSource {
  /** Reports all amounts step by step, and then their changes. Yields the work of each step. */
  census(add: Tally['add']): Iterable<number>
  endCensus(): void
}

export class Stock {
  readonly #area: Area
  readonly #source: CensusSource
  readonly #clock: Clock
  /** The sets of rights that are counted, by digest. */
  #rights = new Map<string, Rights>()
  #tally: Tally
  #isComplete = true

  constructor(area: Area, source: CensusSource, clock: Clock) {
    this.#area = area
    this.#source = source
    this.#clock = clock
    this.#tally = new Tally(area)
  }

  /** While this is false, `of` returns the part that has been counted. */
  get isComplete(): boolean {
    return this.#isComplete
  }

  of(rights: Rights): number {
    return this.#tally.of(rights)
  }

  /** Sets the rights to count for. It recounts only if they differ from the previous rights. */
  follow(all: readonly Rights[]): void {
    const known = this.#rights
    this.#rights = new Map(all.map((rights) => [rights.digest, rights]))
    const isSame = known.size === this.#rights.size && all.every(({ digest }) => known.has(digest))
    if (!isSame) this.recount()
  }

  /** Starts a new count, and abandons a running one. A small registry is counted before this returns. */
  recount(): void {
    this.#source.endCensus()
    this.#tally = new Tally(this.#area)
    this.#isComplete = this.#rights.size === 0
    if (!this.#isComplete) void this.#count(this.#tally)
  }

  async #count(tally: Tally): Promise<void> {
    const slices = new Slices(this.#clock)
    for (const work of this.#steps(tally)) {
      if (slices.isOver(work)) await slices.pause()
      if (tally !== this.#tally) return
    }
    this.#isComplete = true
  }

  *#steps(tally: Tally): Generator<number, void> {
    for (const rights of this.#rights.values()) yield tally.include(rights)
    yield* this.#source.census(tally.add.bind(tally))
  }
}
