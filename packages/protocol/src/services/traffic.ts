/**
 * Whether an instance gets traffic. DNS, `explain`, the counts of lists, the commands and the dashboard
 * decide by these functions, and `pick()` of the SDK chooses in the same order. Pure.
 *
 * @module
 */

import type { InstanceStatus } from './instance.ts'

/**
 * `up` gets traffic by its weight. The next three are the reserve, in this order: they get traffic only
 * while no instance is in a better state. The last three never get any.
 */
export const TRAFFIC_STATES = [
  'up',
  'zero_weight',
  'held',
  'unreachable',
  'starting',
  'out_of_service',
  'down',
] as const
export type TrafficState = (typeof TRAFFIC_STATES)[number]

/** The fields of an instance that decide. A check that warns and an overdue heartbeat change nothing. */
export interface TrafficFacts {
  readonly status: InstanceStatus
  readonly weight: number
  readonly exactWeight?: number | undefined
  readonly heldSince?: number | undefined
  readonly unreachableSince?: number | undefined
}

/** Returns `up` for an instance that gets traffic, and else the strongest reason against it. */
export function trafficStateOf(instance: TrafficFacts): TrafficState {
  if (instance.status !== 'up') return instance.status
  if (instance.unreachableSince) return 'unreachable'
  if (instance.heldSince) return 'held'
  return instance.weight > 0 ? 'up' : 'zero_weight'
}

/** Only the instances with the lowest rank in a service get traffic, and none with `Infinity`. */
export function trafficRankOf(instance: TrafficFacts): number {
  const { status, unreachableSince, heldSince, weight } = instance
  if (status !== 'up') return Infinity
  return (unreachableSince ? 4 : 0) + (heldSince ? 2 : 0) + (weight > 0 ? 0 : 1)
}

/**
 * Returns the share of each instance of a service in its traffic, from 0 to 1, for a caller that prefers
 * no zone.
 */
export function sharesOf(instances: readonly TrafficFacts[]): number[] {
  const best = instances.reduce((least, one) => Math.min(least, trafficRankOf(one)), Infinity)
  const weights = instances.map((one) => {
    if (best === Infinity || trafficRankOf(one) !== best) return 0
    // Instances with the weight 0 share equally.
    return (one.exactWeight ?? one.weight) || 1
  })
  const total = weights.reduce((sum, weight) => sum + weight, 0)
  return weights.map((weight) => weight && weight / total)
}
