/**
 * Knows the zones in which a caller can see an instance. Finding them takes a scan of all services,
 * which any query can ask for, so the result is cached.
 *
 * @module
 */

import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { Instances } from '../../operations/index.ts'
import { unlessRefused } from '../../security/index.ts'
import { StillBuilding } from './building.ts'
import { fold } from './names.ts'

const PAUSE_MIN_MS = 1_000
/**
 * The pause after a scan, for each service that it has passed. This is about a hundred times the CPU
 * time of a service. The duration of the scan would also count the work between its slices.
 */
const PAUSE_PER_SERVICE_MS = 0.1

export class ZoneNames {
  readonly #instances: Instances
  readonly #clock: Clock
  #folded: ReadonlySet<string> | undefined
  #validUntilMs = -Infinity
  #scanning: Promise<void> | undefined

  constructor(instances: Instances, clock: Clock) {
    this.#instances = instances
    this.#clock = clock
  }

  /**
   * Throws `StillBuilding` if the query starts a long scan. During that scan, other queries use the
   * previous result if there is one, because only a limited number of queries can wait.
   */
  has(zone: string): boolean {
    if (this.#scanning && !this.#folded) throw new StillBuilding(this.#scanning)
    if (!this.#scanning && this.#clock.monotonicMs() >= this.#validUntilMs) {
      const done = stepwise(this.#clock, this.#scan())
      if (done instanceof Promise) {
        this.#scanning = done.finally(() => (this.#scanning = undefined))
        throw new StillBuilding(this.#scanning)
      }
    }
    return this.#folded?.has(fold(zone)) === true
  }

  *#scan(): Steps {
    const zones = new Set([fold(this.#instances.place.zone)])
    let pauseMs = 0
    for (const service of unlessRefused(() => this.#instances.list({}).withGaps) ?? []) {
      for (const zone of service?.zones.keys() ?? []) zones.add(fold(zone))
      pauseMs += PAUSE_PER_SERVICE_MS
      yield 1
    }
    this.#folded = zones
    this.#validUntilMs = this.#clock.monotonicMs() + Math.max(PAUSE_MIN_MS, pauseMs)
  }
}
