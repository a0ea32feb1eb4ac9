/**
 * Chooses an instance for the next request: live, in the zone of the caller, by weight, and not one
 * that has just failed. The order of preference is that of `trafficRankOf`.
 *
 * @module
 */

import type { Instance } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import { placeOf } from '../services/missing-instances.ts'

const SPILL_BELOW = 0.5
const SKIP_FIRST_MS = 1_000
const SKIP_MAX_MS = 60_000
/** After this time without a failure, the next one counts as the first again. */
const FORGIVE_AFTER_MS = 120_000

interface Failures {
  readonly count: number
  readonly lastMs: number
  /** A request is finding out whether the instance has recovered. */
  isOnTrial: boolean
}

export interface BalancerOptions {
  readonly random: Random
  /** Instances in this zone are preferred; by default, those at the site of the registry node. */
  readonly zone?: string | undefined
  /** Other zones are used too while a smaller share of the preferred instances is usable. */
  readonly spillBelow?: number | undefined
}

export class Balancer {
  readonly #options: BalancerOptions
  readonly #failures = new Map<string, Failures>()

  constructor(options: BalancerOptions) {
    this.#options = options
  }

  /** Returns undefined if no instance is up. `tried`: the instances that have failed this request. */
  choose(
    instances: Iterable<Instance>,
    nowMs: number,
    tried: readonly Instance[] = [],
  ): Instance | undefined {
    const all = [...instances]
    let usable = all.filter(({ status }) => status === 'up')
    usable = preferred(
      usable,
      (instance) => !tried.some((each) => placeOf(each) === placeOf(instance)),
    )
    // If all have failed, all are used: the fault may be at the caller.
    usable = preferred(usable, (instance) => !this.#isSkipped(instance, nowMs))
    const { zone, spillBelow = SPILL_BELOW } = this.#options
    const isNear = (instance: Instance): boolean =>
      zone === undefined ? instance.homeZone === undefined : instance.zone === zone
    // The caller may reach its own zone although the registry does not.
    usable = preferred(
      usable,
      (instance) => isNear(instance) || instance.unreachableSince === undefined,
    )
    usable = preferred(usable, ({ heldSince }) => heldSince === undefined)
    // Healthy standby instances with the weight 0 are no sign that the zone is failing.
    const spills = usable.filter(isNear).length < spillBelow * all.filter(isNear).length
    usable = preferred(usable, ({ weight }) => weight > 0)
    return this.#byWeight(spills ? usable : preferred(usable, isNear))
  }

  /**
   * Reports a request whose outcome will be known. If the instance has failed before, it is skipped
   * until the returned function is called, so that a hung instance delays only one request.
   */
  trying(instance: Instance): () => void {
    const failures = this.#failures.get(placeOf(instance))
    if (!failures || failures.isOnTrial) return () => {}
    failures.isOnTrial = true
    return () => {
      failures.isOnTrial = false
    }
  }

  /**
   * Skips the instance for a while: longer with each failure. Requests that started before the end of
   * that time belong to the failure that is already counted.
   */
  failed(instance: Instance, startedMs: number, nowMs: number): void {
    const place = placeOf(instance)
    const before = this.#recent(place, nowMs)
    if (before && startedMs < skippedUntilMs(before)) return
    this.#failures.delete(place)
    this.#failures.set(place, { count: (before?.count ?? 0) + 1, lastMs: nowMs, isOnTrial: false })
    this.#forget(nowMs)
  }

  /** Uses the instance again, unless it has failed since the request started. */
  worked(instance: Instance, startedMs: number): void {
    const place = placeOf(instance)
    const failures = this.#failures.get(place)
    if (failures && startedMs >= failures.lastMs) this.#failures.delete(place)
  }

  #isSkipped(instance: Instance, nowMs: number): boolean {
    const failures = this.#recent(placeOf(instance), nowMs)
    return failures !== undefined && (failures.isOnTrial || nowMs < skippedUntilMs(failures))
  }

  #recent(place: string, nowMs: number): Failures | undefined {
    const failures = this.#failures.get(place)
    return failures && nowMs < failures.lastMs + FORGIVE_AFTER_MS ? failures : undefined
  }

  /** The map is in the order of the last failures. */
  #forget(nowMs: number): void {
    for (const place of this.#failures.keys()) {
      if (this.#recent(place, nowMs)) return
      this.#failures.delete(place)
    }
  }

  #byWeight(instances: readonly Instance[]): Instance | undefined {
    const total = instances.reduce((sum, instance) => sum + weightOf(instance), 0)
    let left = this.#options.random() * total
    return instances.find((instance) => (left -= weightOf(instance)) < 0) ?? instances[0]
  }
}

/** Instances with the weight 0 are left only if all have it, and then share equally. */
function weightOf({ weight, exactWeight = weight }: Instance): number {
  return exactWeight || 1
}

function skippedUntilMs({ count, lastMs }: Failures): number {
  return lastMs + Math.min(SKIP_FIRST_MS * 2 ** (count - 1), SKIP_MAX_MS)
}

/** Returns the instances that fulfil the condition, or all if none does. */
function preferred(
  instances: readonly Instance[],
  condition: (instance: Instance) => boolean,
): Instance[] {
  const fulfilling = instances.filter(condition)
  return fulfilling.length > 0 ? fulfilling : [...instances]
}
