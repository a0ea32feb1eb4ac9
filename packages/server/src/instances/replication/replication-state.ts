/**
 * Decides whether replication allows a node to serve instances.
 *
 * @module
 */

import { CLOCK_ALARM_MS } from './constants.ts'
import type { PeerLink } from './peer-link.ts'

export interface ReplicationState {
  readonly ready: boolean
  /** Why it is not ready, for operators. */
  readonly reasons: readonly string[]
}

export interface Conditions {
  readonly isBooting: boolean
  readonly isRemoved: boolean
  /** A description of the problem with the clock, if there is one. */
  readonly clock: string | undefined
}

/** The state before the start. */
export const BEGINNING = replicationStateOf({ isBooting: true, isRemoved: false, clock: undefined })

export function replicationStateOf({ isBooting, isRemoved, clock }: Conditions): ReplicationState {
  const reasons = [
    ...(isBooting ? ['copying the instances of its peers'] : []),
    ...(isRemoved ? ['this node was removed from the cluster; restart it to join again'] : []),
    ...(clock === undefined ? [] : [clock]),
  ]
  return { ready: reasons.length === 0, reasons }
}

/**
 * Describes a wall clock that disagrees with most peers; undefined while it agrees. A wrong clock
 * would order writes wrongly, and make this node drop records that its peers keep.
 */
export function clockAlarm(links: Iterable<PeerLink>): string | undefined {
  const offsets = [...links].flatMap(({ clockOffsetMs }) => clockOffsetMs ?? [])
  const medianMs = medianOf([0, ...offsets])
  if (Math.abs(medianMs) <= CLOCK_ALARM_MS) return undefined
  const minutes = Math.round(Math.abs(medianMs) / 60_000)
  const side = medianMs > 0 ? 'behind' : 'ahead of'
  return `the clock of this node is about ${minutes} minutes ${side} its peers; correct it`
}

function medianOf(values: readonly number[]): number {
  const sorted = values.toSorted((left, right) => left - right)
  const high = sorted[Math.floor(sorted.length / 2)] ?? 0
  const low = sorted[Math.ceil(sorted.length / 2) - 1] ?? 0
  return (low + high) / 2
}
