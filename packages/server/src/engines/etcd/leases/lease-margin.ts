/**
 * Translates between the ttl of a lease and its ttl in etcd, which is longer by a margin. etcd then
 * only measures the time since the last renewal, and `LeaseExpiry` ends the lease.
 *
 * @module
 */

import type { LeaseState } from '../client/messages.ts'

/** Longer than the longest ttl, so that the ttl in etcd shows whether a lease has the margin. */
const MARGIN_S = 1_000_000
const SECOND_MS = 1_000

/** Who ends a lease that is not renewed. Releases before 0.7.0 leave that to etcd. */
export type Expirer = 'rollcall' | 'etcd'

export interface LeaseTime {
  readonly expirer: Expirer
  readonly ttlMs: number
  /** Rounded down to whole seconds. Negative once the ttl has passed. */
  readonly remainingMs: number
  /** The member of etcd that has answered. */
  readonly member: string | undefined
  /** The etcd revision that this member had applied, possibly only after it took the time. */
  readonly revision: number
}

export function etcdSecondsOf(ttlMs: number, expirer: Expirer): number {
  return ttlMs / SECOND_MS + (expirer === 'rollcall' ? MARGIN_S : 0)
}

export function ttlMsOf(etcdSeconds: number): number {
  return (etcdSeconds - marginIn(etcdSeconds)) * SECOND_MS
}

/** Returns undefined if the member does not know the lease. */
export function leaseTimeOf({ TTL, grantedTTL, header }: LeaseState): LeaseTime | undefined {
  if (Number(TTL) < 0) return undefined
  const margin = marginIn(Number(grantedTTL))
  return {
    expirer: margin > 0 ? 'rollcall' : 'etcd',
    ttlMs: ttlMsOf(Number(grantedTTL)),
    remainingMs: (Number(TTL) - margin) * SECOND_MS,
    member: header?.member_id,
    revision: Number(header?.revision),
  }
}

function marginIn(etcdSeconds: number): number {
  return etcdSeconds > MARGIN_S ? MARGIN_S : 0
}
