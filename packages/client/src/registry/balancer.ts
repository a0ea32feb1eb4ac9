/**
 * Chooses an instance for the next request: live, in the zone of the caller, by weight, and not one
 * that has just failed.
 *
 * @module
 */

import type { Instance } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import { placeOf } from '../missing-instances.ts'

const SPILL_BELOW = 0.5
const SKIP_FIRST_MS = 1_000
const SKIP_MAX_MS = 60_000
/** After this time without a failure, the next one counts as the first again. */
const FORGIVE_AFTER_MS = 120_000

interface Failures {
  readonly count: number
  readonly lastMs: number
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

  /** Returns undefined if no instance is up. */
  choose(instances: Iterable<Instance>, nowMs: number): Instance | undefined {
    const all = [...instances]
    let usable = all.filter(({ status }) => status === 'up')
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
    const spills = usable.filter(isNear).length < spillBelow * all.filter(isNear).length
    return this.#byWeight(spills ? usable : preferred(usable, isNear))
  }

  /** Skips the instance for a while: longer with each failure. */
  failed(instance: Instance, nowMs: number): void {
    const place = placeOf(instance)
    const before = this.#recent(place, nowMs)
    this.#failures.delete(place)
    this.#failures.set(place, { count: (before?.count ?? 0) + 1, lastMs: nowMs })
    this.#forget(nowMs)
  }

  worked(instance: Instance): void {
    this.#failures.delete(placeOf(instance))
  }

  #isSkipped(instance: Instance, nowMs: number): boolean {
    const failures = this.#recent(placeOf(instance), nowMs)
    if (!failures) return false
    const skipMs = Math.min(SKIP_FIRST_MS * 2 ** (failures.count - 1), SKIP_MAX_MS)
    return nowMs < failures.lastMs + skipMs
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
    const total = instances.reduce((sum, { weight }) => sum + weight, 0)
    let left = this.#options.random() * total
    return instances.find(({ weight }) => (left -= weight) < 0) ?? instances[0]
  }
}

/** Returns the instances that fulfil the condition, or all if none does. */
function preferred(
  instances: readonly Instance[],
  condition: (instance: Instance) => boolean,
): Instance[] {
  const fulfilling = instances.filter(condition)
  return fulfilling.length > 0 ? fulfilling : [...instances]
}
