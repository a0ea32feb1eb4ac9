/**
 * The two decisions which ensure that a lease does not end within the ttl of a confirmed renewal.
 * Pure. `../DESIGN.md` has the argument, and the test explores all interleavings.
 *
 * @module
 */

import type { LeaseTime } from './lease-margin.ts'
import type { LeasePhase } from './lease-record.ts'

/** What a linearizable read has found in the record of a lease, and where. */
export interface RecordReading {
  readonly phase: LeasePhase
  /** The member of etcd that has answered, and the term of its leader. */
  readonly member: string
  readonly term: string
}

/** A phase means: write that phase if the record is unchanged, and then start again. */
export type ExpiryStep = 'expiring' | 'expired' | 'revoke' | 'wait'
export type RenewalStep = 'live' | 'confirm' | 'revoke' | 'retry'

/** Decides what to do with a lease. `time` must have been requested after `record` was read. */
export function expiryStep(
  record: RecordReading,
  time: Pick<LeaseTime, 'remainingMs' | 'member'>,
): ExpiryStep {
  if (record.phase === 'expired') return 'revoke'
  // Another member may be a deposed leader, which has not seen the latest renewals.
  if (time.remainingMs >= 0 || time.member !== record.member) return 'wait'
  return record.phase === 'live' ? 'expiring' : 'expired'
}

/** Decides whether a renewal counts. `record` must have been requested after etcd has renewed it. */
export function renewalStep(
  renewal: { readonly seconds: number; readonly term: string },
  record: RecordReading,
): RenewalStep {
  if (record.phase === 'expired') return 'revoke'
  if (record.phase === 'expiring') return 'live'
  return renewal.seconds > 0 && renewal.term === record.term ? 'confirm' : 'retry'
}
