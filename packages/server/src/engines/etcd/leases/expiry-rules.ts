/**
 * The two decisions which ensure that a lease does not end within the ttl of a confirmed renewal.
 * Pure. `../DESIGN.md` has the argument, and the test explores all interleavings.
 *
 * @module
 */

import { ttlMsOf, type LeaseTime } from './lease-margin.ts'
import type { LeaseRecord } from './lease-record.ts'

/** What a linearizable read has found in the record of a lease, and where. */
export interface RecordReading extends LeaseRecord {
  /** The member of etcd that has answered, and the term of its leader. */
  readonly member: string
  readonly term: string
}

export type TimeReading = Pick<LeaseTime, 'remainingMs' | 'member' | 'revision'>

/** A phase means: write that phase if the record is unchanged, and then start again. */
export type ExpiryStep = 'expiring' | 'expired' | 'revoke' | 'wait' | 'ask'
export type RenewalStep = 'live' | 'confirm' | 'revoke' | 'retry'

/**
 * Decides what to do with a lease; `ask` means that a further time is needed. The `times` must have
 * been requested one after another, after `record` was read.
 */
export function expiryStep(record: RecordReading, times: readonly TimeReading[]): ExpiryStep {
  if (record.phase === 'expired') return 'revoke'
  const time = times.at(-1)
  if (!time) return 'ask'
  if (time.remainingMs >= 0) return 'wait'
  // A member without the record may be a deposed leader, which has not seen the latest renewals.
  const hadRecord = ({ member, revision }: TimeReading): boolean =>
    member === time.member && revision >= record.modRevision
  if (time.member !== record.member && !times.slice(0, -1).some(hadRecord)) return 'ask'
  return record.phase === 'live' ? 'expiring' : 'expired'
}

/** Decides whether a renewal counts. `record` must have been requested after etcd has renewed it. */
export function renewalStep(
  renewal: { readonly seconds: number; readonly term: string },
  record: RecordReading,
): RenewalStep {
  if (record.phase === 'expired') return 'revoke'
  if (record.phase === 'expiring') return 'live'
  // When `etcd grpc-proxy` gives up on a renewal, it answers with the remaining time.
  const isRenewed = ttlMsOf(renewal.seconds) >= record.ttlMs
  return isRenewed && renewal.term === record.term ? 'confirm' : 'retry'
}
