/**
 * Leases in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { LIMITS } from '../limits.ts'
import { closedObject, Field, nullable, Optional } from '../schemas.ts'
import { LeaseId } from './kv.ts'

const LEASE_STATES = ['CREATE', 'ALIVE'] as const
export type LeaseState = (typeof LEASE_STATES)[number]

const LEASE_KINDS = ['native', 'raftd'] as const
export type LeaseKind = (typeof LEASE_KINDS)[number]

const State = Type.Enum([...LEASE_STATES], {
  description: '`CREATE` until the lease is used for the first time, then `ALIVE`.',
})
const GrantedTtl = Field.Integer('The granted ttl: whole seconds, at least 2,000.')

export const GrantBody = closedObject({
  ttlMs: Type.Integer({
    minimum: 1,
    maximum: LIMITS.leaseTtlMaxMs,
    description: 'How long the lease lives without a renewal.',
  }),
  name: Optional.String('Up to 512 bytes, to find the lease by.'),
})
export type GrantBody = Static<typeof GrantBody>

export const GrantAnswer = Type.Object({
  id: Type.Integer(),
  name: Type.String(),
  ttlMs: GrantedTtl,
  state: State,
})
export type GrantAnswer = { id: number; name: string; ttlMs: number; state: LeaseState }

const Kind = Type.Enum([...LEASE_KINDS], {
  description: 'The protocol that granted the lease: this API, or [raftd](raftd.md).',
})

export const LeaseSummary = Type.Object({ ...GrantAnswer.properties, kind: Kind })
export type LeaseSummary = GrantAnswer & { kind: LeaseKind }

export const LeaseList = Type.Object({
  leases: Type.Array(LeaseSummary),
  next: nullable(Type.String()),
})
export type LeaseList = { leases: LeaseSummary[]; next: string | null }

export const LeaseView = Type.Object({
  ...LeaseSummary.properties,
  remainingMs: Field.Integer('Time until the lease ends if it is not renewed.'),
  keys: Type.Array(Type.String(), { description: 'The keys that end with the lease.' }),
})
export type LeaseView = LeaseSummary & { remainingMs: number; keys: string[] }

export const RenewedLease = Type.Object({ id: Type.Integer(), ttlMs: GrantedTtl })
export type RenewedLease = Static<typeof RenewedLease>

export const KeepAliveBody = closedObject({
  ids: Type.Array(LeaseId, { description: 'Up to 10,000.' }),
})
export type KeepAliveBody = Static<typeof KeepAliveBody>

export const KeepAliveAnswer = Type.Object({
  renewed: Type.Array(RenewedLease),
  missing: Type.Array(Type.Integer(), { description: 'Leases that have ended.' }),
})
export type KeepAliveAnswer = Static<typeof KeepAliveAnswer>
