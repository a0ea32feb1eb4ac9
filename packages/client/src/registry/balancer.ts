/**
 * Chooses an instance for the next request, by weight, among those that `offerOf` offers to the caller.
 * It avoids instances that have just failed.
 *
 * @module
 */

import {
  offeredWeightOf,
  offerOf,
  zoneAndIdOf,
  type Instance,
  type SiteChoice,
} from '@rollcall/protocol'
import { exponentialDelayMs, type Random } from '@rollcall/runtime'

const SKIP_FIRST_MS = 1_000
const SKIP_MAX_MS = 60_000
/** After this time without a failure, an instance's failure count starts from zero again. */
const FORGIVE_AFTER_MS = 120_000

interface Failures {
  readonly count: number
  readonly lastMs: number
  /** True while a trial request tests whether the instance has recovered. */
  isOnTrial: boolean
}

export interface BalancerOptions {
  readonly random: Random
  /** Within the site of the caller, instances in this zone are preferred. */
  readonly zone?: string | undefined
  /** If the usable share of the preferred instances is below this, other zones are used too. */
  readonly spillBelow?: number | undefined
}

interface ChoiceContext {
  /** The instances that have failed this request. */
  readonly tried?: readonly Instance[]
  readonly sites?: SiteChoice | undefined
}

export class Balancer {
  readonly #options: BalancerOptions
  readonly #failures = new Map<string, Failures>()

  constructor(options: BalancerOptions) {
    this.#options = options
  }

  /** Returns undefined if no instance is offered. */
  choose(
    instances: readonly Instance[],
    nowMs: number,
    { tried = [], sites }: ChoiceContext = {},
  ): Instance | undefined {
    // If all instances have failed, all are used again, because the fault may be the caller's.
    const penaltyOf = (instance: Instance): number =>
      2 * Number(tried.some((each) => zoneAndIdOf(each) === zoneAndIdOf(instance))) +
      Number(this.#isSkipped(instance, nowMs))
    const { zone, spillBelow, random } = this.#options
    const [offered = []] = offerOf(instances, { sites, zone, spillBelow, penaltyOf })
    const total = offered.reduce((sum, instance) => sum + offeredWeightOf(instance), 0)
    let left = random() * total
    return offered.find((instance) => (left -= offeredWeightOf(instance)) < 0) ?? offered[0]
  }

  /**
   * Call this before a request whose outcome will be reported. If the instance has failed before,
   * other requests skip it until the returned function is called, so that a hung instance delays
   * only one request.
   */
  trying(instance: Instance): () => void {
    const failures = this.#failures.get(zoneAndIdOf(instance))
    if (!failures || failures.isOnTrial) return () => {}
    failures.isOnTrial = true
    return () => {
      failures.isOnTrial = false
    }
  }

  /**
   * Skips the instance for a while, with exponential backoff. A request that started before the
   * previous backoff ended does not count as a new failure.
   */
  failed(instance: Instance, startedMs: number, nowMs: number): void {
    const place = zoneAndIdOf(instance)
    const before = this.#recent(place, nowMs)
    if (before && startedMs < skippedUntilMs(before)) return
    this.#failures.delete(place)
    this.#failures.set(place, { count: (before?.count ?? 0) + 1, lastMs: nowMs, isOnTrial: false })
    this.#forget(nowMs)
  }

  /** Uses the instance again, unless it has failed since the request started. */
  worked(instance: Instance, startedMs: number): void {
    const place = zoneAndIdOf(instance)
    const failures = this.#failures.get(place)
    if (failures && startedMs >= failures.lastMs) this.#failures.delete(place)
  }

  #isSkipped(instance: Instance, nowMs: number): boolean {
    const failures = this.#recent(zoneAndIdOf(instance), nowMs)
    return failures !== undefined && (failures.isOnTrial || nowMs < skippedUntilMs(failures))
  }

  #recent(place: string, nowMs: number): Failures | undefined {
    const failures = this.#failures.get(place)
    return failures && nowMs < failures.lastMs + FORGIVE_AFTER_MS ? failures : undefined
  }

  /** Drops old failures. The map is ordered by the time of each instance's last failure. */
  #forget(nowMs: number): void {
    for (const place of this.#failures.keys()) {
      if (this.#recent(place, nowMs)) return
      this.#failures.delete(place)
    }
  }
}

function skippedUntilMs({ count, lastMs }: Failures): number {
  return lastMs + exponentialDelayMs(count - 1, { firstMs: SKIP_FIRST_MS, maxMs: SKIP_MAX_MS })
}
