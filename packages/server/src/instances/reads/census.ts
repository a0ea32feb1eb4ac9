/**
 * Counts the visible instances of this zone by service, and reports changes of the counts.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { isLive } from '../record/record.ts'
import type { ServiceTable } from '../table/entry.ts'
import { find } from '../table/find.ts'

type Add = (service: string, count: number, env: string) => void

export class InstanceCounts {
  readonly #core: PlaneCore
  #unfollow: (() => void) | undefined

  constructor(core: PlaneCore) {
    this.#core = core
  }

  /** The number of live instances, which `limits.instancesMax` limits. */
  get total(): number {
    return this.#core.liveCount
  }

  /** Whether an instance of this zone is registered. Throws `ambiguous_zone`. */
  has(ref: InstanceRef): boolean {
    const entry = find(this.#core, ref)
    return entry !== undefined && isLive(entry.record)
  }

  /**
   * Reports the count of each service once, step by step, and then every change of a count. The
   * plane may change between two steps. Starting a census stops the reports of the previous census.
   */
  *census(add: Add): Generator<number, void> {
    const report = ({ name, env }: ServiceTable, count: number): void => {
      if (name !== DISCOVERY_SERVICE) add(name, count, env)
    }
    const seen = new Set<ServiceTable>()
    // The iteration may miss a new service, so a change reports an unseen service at once.
    const see = (service: ServiceTable, difference: number): void => {
      report(service, seen.has(service) ? difference : service.ownCount)
      seen.add(service)
    }
    this.#follow(see)
    for (const service of this.#core.table.services()) {
      see(service, 0)
      yield 1
    }
    this.#follow(report)
    seen.clear()
  }

  endCensus(): void {
    this.#unfollow?.()
  }

  #follow(listener: (service: ServiceTable, difference: number) => void): void {
    this.endCensus()
    this.#unfollow = this.#core.table.ownCountChanges.add(listener)
  }
}
