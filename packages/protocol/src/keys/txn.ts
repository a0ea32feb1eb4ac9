/**
 * Transactions in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Key, KeyFlags, LeaseId, Revision } from './kv.ts'

const COMPARE_OPS = ['=', '<', '>'] as const
export type CompareOp = (typeof COMPARE_OPS)[number]

const closed = { additionalProperties: false } as const

const op = Type.Optional(
  Type.Enum([...COMPARE_OPS], {
    description:
      'How the revision of the key must compare with the given one; default `=`. A missing key has 0.',
  }),
)
/** An empty prefix means every key. */
const Prefix = Type.String()
const Base64 = Type.String({ description: 'The exact value, up to 1 MiB.' })
const exists = Type.Boolean({ description: 'Whether the key must exist, or must not.' })
const empty = Type.Literal(true, { description: 'Always `true`: no key must have the prefix.' })
const unchangedSince = Type.Integer({
  ...Revision,
  description:
    'No existing key with the prefix must have been put after this revision. Deletes do not count.',
})

export const TxnCompare = Type.Union(
  [
    Type.Object({ key: Key, exists }, closed),
    Type.Object({ key: Key, modRevision: Revision, op }, closed),
    Type.Object({ key: Key, createRevision: Revision, op }, closed),
    Type.Object({ key: Key, valueBase64: Base64 }, closed),
    Type.Object({ prefix: Prefix, empty }, closed),
    Type.Object({ prefix: Prefix, unchangedSince }, closed),
  ],
  { title: 'compare' },
)
export type TxnCompare =
  | { key: string; exists: boolean }
  | { key: string; modRevision: number; op?: CompareOp }
  | { key: string; createRevision: number; op?: CompareOp }
  | { key: string; valueBase64: string }
  | { prefix: string; empty: true }
  | { prefix: string; unchangedSince: number }

const Put = Type.Object(
  { key: Key, valueBase64: Base64, lease: Type.Optional(LeaseId), flags: Type.Optional(KeyFlags) },
  closed,
)

export const TxnOperation = Type.Union(
  [
    Type.Object({ put: Put }, closed),
    Type.Object({ delete: Type.Object({ key: Key }, closed) }, closed),
    Type.Object(
      { deletePrefix: Type.Object({ prefix: Type.String({ minLength: 1 }) }, closed) },
      closed,
    ),
    Type.Object({ get: Type.Object({ key: Key }, closed) }, closed),
  ],
  { title: 'operation' },
)
export type TxnOperation = Static<typeof TxnOperation>

export const TxnBody = Type.Object(
  {
    compares: Type.Optional(Type.Array(TxnCompare, { description: 'Up to 96.' })),
    then: Type.Optional(
      Type.Array(TxnOperation, { description: 'Run in order if all compares are true.' }),
    ),
    otherwise: Type.Optional(
      Type.Array(TxnOperation, { description: 'Run if a compare is false.' }),
    ),
  },
  closed,
)
export interface TxnBody {
  compares?: TxnCompare[]
  then?: TxnOperation[]
  otherwise?: TxnOperation[]
}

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
  succeeded: Type.Boolean({ description: 'Whether all compares succeeded, so that `then` ran.' }),
  revision: Type.Integer({
    description:
      'Revision of the change; without a change, the revision at which the compares ran.',
  }),
  results: Type.Array(TxnResult, {
    description:
      'One for each operation that ran. A `get` sees the operations before it, and is null for a missing key.',
  }),
})
export type TxnAnswer = Static<typeof TxnAnswer>
