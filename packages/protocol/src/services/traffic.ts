/**
 * The state of a single instance, as far as it matters for traffic. `offer.ts` chooses among the
 * instances of a service. Pure.
 *
 * @module
 */

import type { InstanceStatus } from './instance.ts'

/**
 * The traffic states. `up` gets traffic according to its weight. `zero_weight`, `held` and
 * `unreachable` are the reserve, in this order: they get traffic only while no instance is in a
 * better state. The other states never get traffic.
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

/** The states that are faults. The others are intended. */
export const FAILING_STATES: readonly TrafficState[] = ['down', 'unreachable', 'held']

/**
 * The fields of an instance that determine its traffic state. A check's warning and an overdue
 * heartbeat have no effect on it.
 */
export interface TrafficFacts {
  readonly status: InstanceStatus
  readonly weight: number
  readonly exactWeight?: number | undefined
  readonly heldSince?: number | undefined
  readonly homeZone?: string | undefined
  readonly unreachableSince?: number | undefined
}

/** Returns `up` for an instance that gets traffic, and else the strongest reason against it. */
export function trafficStateOf(instance: TrafficFacts): TrafficState {
  if (instance.status !== 'up') return instance.status
  if (instance.unreachableSince !== undefined) return 'unreachable'
  if (instance.heldSince !== undefined) return 'held'
  return instance.weight > 0 ? 'up' : 'zero_weight'
}

/**
 * Returns an instance's rank. Only the instances with the lowest rank in a service get traffic, and
 * an instance with the rank `Infinity` never does.
 */
export function trafficRankOf(instance: TrafficFacts): number {
  const { status, unreachableSince, heldSince, weight } = instance
  if (status !== 'up') return Infinity
  return (
    4 * Number(unreachableSince !== undefined) +
    2 * Number(heldSince !== undefined) +
    Number(weight === 0)
  )
}

export function hasUnequalWeights(instances: readonly TrafficFacts[]): boolean {
  return new Set(instances.map(({ weight, exactWeight = weight }) => exactWeight)).size > 1
}

/**
 * Formats a share as a percentage. Never rounds to 0% or 100% unless the share is exactly 0 or 1.
 */
export function shareText(share: number): string {
  if (share > 0 && share < 0.001) return '<0.1%'
  return share > 0.999 && share < 1 ? '>99.9%' : `${Number((share * 100).toFixed(1))}%`
}
