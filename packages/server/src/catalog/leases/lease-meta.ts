/**
 * The record of a lease, `l/<id>/!meta`. It is attached to the lease and ends with it.
 *
 * @module
 */

import type { KeyValue, Operation } from '../engine.ts'
import { decodeJson, encodeJson } from '../engine/json-value.ts'
import { leaseMetaKey } from '../key-schema.ts'

/** `CREATE` until the lease has had a key, then `ALIVE`. */
type LeaseUse = 'CREATE' | 'ALIVE'
/** The protocol that granted the lease. The keys of a native lease end together, those of a raftd lease one by one. */
export type LeaseKind = 'native' | 'raftd'

/** A lease in a list. */
export interface LeaseSummary {
  readonly id: number
  readonly name: string
  readonly kind: LeaseKind
  /** As granted. */
  readonly ttlMs: number
  readonly state: LeaseUse
}

export interface LeaseMeta extends LeaseSummary {
  /** Epoch milliseconds. */
  readonly createdMs: number
}

/** The stored format. */
interface Stored {
  readonly name: string
  readonly ttlMs: number
  readonly state: LeaseUse
  readonly kind: LeaseKind
  readonly created: number
}

export function putMeta(meta: LeaseMeta): Operation {
  const { id, name, ttlMs, state, kind, createdMs } = meta
  const stored: Stored = { name, ttlMs, state, kind, created: createdMs }
  const value = encodeJson(stored)
  return { kind: 'put', key: leaseMetaKey(id), value, lease: id }
}

/** Marks a lease as `ALIVE`. */
export function putUsed(meta: LeaseMeta): Operation {
  return putMeta({ ...meta, state: 'ALIVE' })
}

export function readMeta(id: number, { value }: KeyValue): LeaseMeta {
  const { name, ttlMs, state, kind, created } = decodeJson(value) as Stored
  return { id, name, ttlMs, state, kind, createdMs: created }
}

/** Converts a record to what callers see. */
export function summarize({ id, name, kind, ttlMs, state }: LeaseSummary): LeaseSummary {
  return { id, name, kind, ttlMs, state }
}

/** Whether bytes have the format of such a record. Check this before reading foreign data. */
export function isMeta(value: Uint8Array): boolean {
  try {
    const stored = decodeJson(value) as Partial<Stored> | null
    const { name, ttlMs, state, kind, created } = stored ?? {}
    return (
      typeof name === 'string' &&
      Number.isSafeInteger(ttlMs) &&
      Number.isSafeInteger(created) &&
      (state === 'CREATE' || state === 'ALIVE') &&
      (kind === 'native' || kind === 'raftd')
    )
  } catch {
    return false
  }
}
