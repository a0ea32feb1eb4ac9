/**
 * Locks in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { LeaseId, Revision } from '../keys/kv.ts'
import { closedObject, Field, nullable, pageOf } from '../schemas.ts'

const Owner = Type.String({ minLength: 1, description: '1 to 512 bytes of UTF-8.' })
const Token = Type.Integer({
  ...Revision,
  description:
    'The fencing token. Each grant of a lock has a greater token than all earlier grants.',
})
const Waiting = Field.Integer('How many owners wait in the queue.')

export const AcquireBody = closedObject({
  owner: Owner,
  lease: Type.Integer({
    ...LeaseId,
    description:
      "The owner's lease. When the lease expires or is revoked, the owner loses the lock.",
  }),
})
export type AcquireBody = Static<typeof AcquireBody>

export const HeldLock = Type.Object({
  name: Type.String(),
  owner: Type.String(),
  held: Type.Literal(true),
  token: Token,
})
export type HeldLock = Static<typeof HeldLock>

export const QueuedLock = Type.Object({
  held: Type.Literal(false),
  token: Token,
  position: Field.Integer('How many owners are ahead in the queue.'),
})
export type QueuedLock = Static<typeof QueuedLock>

export const ReleaseBody = closedObject({ owner: Owner, token: Token })

export const LockView = Type.Object({
  name: Type.String(),
  owner: nullable(Type.String(), { description: 'Null: the lock is free.' }),
  token: Type.Optional(Token),
  waiting: Waiting,
})
export type LockView = Static<typeof LockView>

export const LockSummary = Type.Object({
  name: Type.String(),
  owner: Type.String(),
  token: Token,
  lease: Type.Integer(),
  since: Field.Integer('When the owner requested the lock.'),
  waiting: Waiting,
})
export type LockSummary = Static<typeof LockSummary>

export const LockList = pageOf({ locks: Type.Array(LockSummary) })
export type LockList = Static<typeof LockList>

export const CheckBody = closedObject({ token: Token })

export const CheckAnswer = Type.Object({
  current: Field.Boolean('Whether the owner with this token holds the lock.'),
  token: nullable(Token, {
    description: 'The token of the current holder; null if the lock is free.',
  }),
})
export type CheckAnswer = Static<typeof CheckAnswer>
