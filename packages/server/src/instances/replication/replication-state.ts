/**
 * Decides whether replication allows a node to serve instances.
 *
 * @module
 */

export interface ReplicationState {
  readonly ready: boolean
  /** Why it is not ready, for operators. */
  readonly reasons: readonly string[]
}

export interface Conditions {
  readonly isBooting: boolean
  readonly isRemoved: boolean
  /** The problem with the clock, if any. */
  readonly clock: string | undefined
}

/** The state before the start. */
export const BEGINNING = stateOf({ isBooting: true, isRemoved: false, clock: undefined })

export function stateOf({ isBooting, isRemoved, clock }: Conditions): ReplicationState {
  const reasons = [
    ...(isBooting ? ['copying the instances of its peers'] : []),
    ...(isRemoved ? ['this node was removed from the cluster; restart it to join again'] : []),
    ...(clock === undefined ? [] : [clock]),
  ]
  return { ready: reasons.length === 0, reasons }
}

export function isSameState(one: ReplicationState, other: ReplicationState): boolean {
  return one.reasons.join() === other.reasons.join()
}
