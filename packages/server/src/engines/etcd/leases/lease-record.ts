/**
 * The record of a lease: a key that is attached to the lease, and contains its ttl and its phase.
 *
 * @module
 */

import type { EtcdKeyValue } from '../client/messages.ts'
import type { OwnRequest } from '../commits/committer.ts'
import { isAt } from '../commits/compare-request.ts'
import type { ContentLocation } from '../generation.ts'
import { etcdLease } from '../keyspace.ts'

/** A renewal makes an `expiring` lease `live` again. `expired` is final. */
export type LeasePhase = 'live' | 'expiring' | 'expired'

export interface LeaseRecord {
  readonly ttlMs: number
  readonly phase: LeasePhase
  /** The etcd revision of its last change. 0 for a record that does not exist yet. */
  readonly modRevision: number
}

/** The phase is the number of decimal places of the ttl, since all releases read that as a number. */
const PHASES: readonly LeasePhase[] = ['live', 'expiring', 'expired']
const REQUEST_BYTES = 200

export function encodeLeaseRecord({ ttlMs, phase }: Omit<LeaseRecord, 'modRevision'>): Buffer {
  return Buffer.from(ttlMs.toFixed(PHASES.indexOf(phase)))
}

export function decodeLeaseRecord(
  stored: Pick<EtcdKeyValue, 'value' | 'mod_revision'>,
): LeaseRecord {
  const [ttl, decimals = ''] = stored.value.toString().split('.')
  const phase = PHASES[decimals.length] ?? 'live'
  return { ttlMs: Number(ttl), phase, modRevision: Number(stored.mod_revision) }
}

/** Returns a request that writes a record, unless the stored record has another `modRevision`. */
export function putLeaseRecord(
  { keyspace, generation }: ContentLocation,
  id: number,
  record: LeaseRecord,
): OwnRequest {
  const key = keyspace.lease(generation.number, id)
  const put = { key, value: encodeLeaseRecord(record), lease: etcdLease(generation.number, id) }
  const txn = { compare: [isAt(key, record.modRevision)], success: [{ request_put: put }] }
  return {
    requests: [{ request_txn: txn }],
    width: 2,
    bytes: REQUEST_BYTES,
    serial: `!lease/${id}`,
  }
}
