/**
 * Transactions in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { closedObject, Field, Optional } from '../schemas.ts'
import { Key, KeyFlags, LeaseId, Revision } from './kv.ts'

const op = Optional.Enum(['=', '<', '>'], {
  description:
    'How the revision of the key must compare with the given revision; default `=`. A missing key has the revision 0.',
})
/** An empty prefix means every key. */
const Prefix = Type.String()
const Base64 = Field.String('The exact value, up to 1 MiB.')
const exists = Field.Boolean('Whether the key must exist (true) or must not exist (false).')
const empty = Type.Literal(true, {
  description: 'Always `true`. The compare succeeds if no key has the prefix.',
})
const unchangedSince = Field.Like(
  Revision,
  'The compare succeeds if no existing key with the prefix was written after this revision. Deletes do not count.',
)

export const TxnCompare = Type.Union(
  [
    closedObject({ key: Key, exists }),
    closedObject({ key: Key, modRevision: Revision, op }),
    closedObject({ key: Key, createRevision: Revision, op }),
    closedObject({ key: Key, valueBase64: Base64 }),
    closedObject({ prefix: Prefix, empty }),
    closedObject({ prefix: Prefix, unchangedSince }),
  ],
  { title: 'compare' },
)
export type TxnCompare = Static<typeof TxnCompare>

const Put = closedObject({
  key: Key,
  valueBase64: Base64,
  lease: Type.Optional(LeaseId),
  flags: Type.Optional(KeyFlags),
})

export const TxnOperation = Type.Union(
  [
    closedObject({ put: Put }),
    closedObject({ delete: closedObject({ key: Key }) }),
    closedObject({ deletePrefix: closedObject({ prefix: Type.String({ minLength: 1 }) }) }),
    closedObject({ get: closedObject({ key: Key }) }),
  ],
  { title: 'operation' },
)
export type TxnOperation = Static<typeof TxnOperation>

export const TxnBody = closedObject({
  compares: Optional.Array(TxnCompare, { description: 'Up to 96 conditions.' }),
  then: Optional.Array(TxnOperation, { description: 'Run in order if all compares are true.' }),
  otherwise: Optional.Array(TxnOperation, { description: 'Run if a compare is false.' }),
})
export type TxnBody = Static<typeof TxnBody>

export const TxnResult = Type.Union([
  Type.Object({ put: Type.Object({ modRevision: Type.Integer() }) }),
  Type.Object({ deleted: Type.Integer() }),
  Type.Object({
    get: Type.Union([
      Type.Null(),
      Type.Object({ valueBase64: Type.String(), modRevision: Type.Integer() }),
    ]),
  }),
])
export type TxnResult = Static<typeof TxnResult>

export const TxnAnswer = Type.Object({
  succeeded: Field.Boolean('Whether all compares succeeded, so that `then` ran.'),
  revision: Field.Integer(
    'Revision of the change; without a change, the revision at which the compares ran.',
  ),
  results: Type.Array(TxnResult, {
    description:
      'One result for each operation that ran. A `get` sees the operations before it, and is null for a missing key.',
  }),
})
export type TxnAnswer = Static<typeof TxnAnswer>
