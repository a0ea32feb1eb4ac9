/**
 * The record of a lease, `l/<id>/!meta`. It is attached to the lease and ends with it.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import { Type, type Static } from 'typebox'
import type { KeyValue, Operation } from '../engine.ts'
import { decodeJson, encodeJson } from '../engine/json-value.ts'
import { SafeInteger } from '../json-record.ts'
import { leaseMetaKey } from '../key-schema.ts'
import { LEASE_LIMITS } from '../limits.ts'

/**
 * The record of a raftd lease outlives its keys by this much, so that the keys never expire early.
 */
export const KEYED_GRACE_MS = 2_000

/** `CREATE` until the lease has had a key, then `ALIVE`. */
type LeaseUse = 'CREATE' | 'ALIVE'
/**
 * The protocol that granted the lease. The keys of a native lease expire together; the keys of a
 * raftd lease expire individually.
 */
export type LeaseKind = 'native' | 'raftd'

/** A lease in a list. */
export interface LeaseSummary {
  readonly id: number
  readonly name: string
  readonly kind: LeaseKind
  /** The ttl that was granted. */
  readonly ttlMs: number
  readonly state: LeaseUse
}

export interface LeaseMeta extends LeaseSummary {
  /** Epoch milliseconds. */
  readonly createdMs: number
}

/** The stored format. */
export const StoredMeta = Type.Object({
  name: Type.String(),
  ttlMs: SafeInteger,
  state: Type.Enum(['CREATE', 'ALIVE']),
  kind: Type.Enum(['native', 'raftd']),
  created: SafeInteger,
})
type StoredMeta = Static<typeof StoredMeta>

export function putMeta(meta: LeaseMeta): Operation {
  const { id, name, ttlMs, state, kind, createdMs } = meta
  const stored: StoredMeta = { name, ttlMs, state, kind, created: createdMs }
  return { kind: 'put', key: leaseMetaKey(id), value: encodeJson(stored), lease: id }
}

/** Marks a lease as `ALIVE`. */
export function putUsed(meta: LeaseMeta): Operation {
  return putMeta({ ...meta, state: 'ALIVE' })
}

export function readMeta(id: number, { value }: KeyValue): LeaseMeta {
  const { name, ttlMs, state, kind, created } = decodeJson(value) as StoredMeta
  return { id, name, ttlMs, state, kind, createdMs: created }
}

/** Converts a record to what callers see. */
export function summarize({ id, name, kind, ttlMs, state }: LeaseSummary): LeaseSummary {
  return { id, name, kind, ttlMs, state }
}

/** Throws `invalid_argument`. */
export function checkTtl(ttlMs: number, maxMs: number = LEASE_LIMITS.ttlMs): void {
  if (Number.isFinite(ttlMs) && ttlMs > 0 && ttlMs <= maxMs) return
  const message = `The ttl of a lease must be above 0 and at most ${maxMs} ms.`
  throw invalidArgument(message, { field: 'ttlMs' })
}
