/**
 * Leases in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { LIMITS } from '../limits.ts'
import { closedObject, Field, Optional, pageOf } from '../schemas.ts'
import { LeaseId } from './kv.ts'

const State = Type.Enum(['CREATE', 'ALIVE'], {
  description: '`CREATE` until the lease is used for the first time, then `ALIVE`.',
})
const GrantedTtl = Field.Integer(
  'The granted ttl in milliseconds: a whole number of seconds, and at least 2,000.',
)

export const GrantBody = closedObject({
  ttlMs: Type.Integer({
    minimum: 1,
    maximum: LIMITS.leaseTtlMaxMs,
    description: 'How long the lease lives without a renewal.',
  }),
  name: Optional.String('A name by which the lease can be found. Up to 512 bytes.'),
})
export type GrantBody = Static<typeof GrantBody>

export const GrantAnswer = Type.Object({
  id: Type.Integer(),
  name: Type.String(),
  ttlMs: GrantedTtl,
  state: State,
})
export type GrantAnswer = Static<typeof GrantAnswer>

const Kind = Type.Enum(['native', 'raftd'], {
  description: 'The protocol that granted the lease: this API, or [raftd](raftd.md).',
})

export const LeaseSummary = Type.Object({ ...GrantAnswer.properties, kind: Kind })
export type LeaseSummary = Static<typeof LeaseSummary>

export const LeaseList = pageOf({ leases: Type.Array(LeaseSummary) })
export type LeaseList = Static<typeof LeaseList>

export const LeaseView = Type.Object({
  ...LeaseSummary.properties,
  remainingMs: Field.Integer('Time until the lease expires if it is not renewed.'),
  keys: Type.Array(Type.String(), {
    description: 'The keys that are deleted when the lease expires or is revoked.',
  }),
})
export type LeaseView = Static<typeof LeaseView>

export const RenewedLease = Type.Object({ id: Type.Integer(), ttlMs: GrantedTtl })
export type RenewedLease = Static<typeof RenewedLease>

export const KeepAliveBody = closedObject({
  ids: Type.Array(LeaseId, { description: 'Up to 10,000 lease ids.' }),
})

export const KeepAliveAnswer = Type.Object({
  renewed: Type.Array(RenewedLease),
  missing: Type.Array(Type.Integer(), {
    description: 'The ids of the leases that no longer exist.',
  }),
})
export type KeepAliveAnswer = Static<typeof KeepAliveAnswer>
