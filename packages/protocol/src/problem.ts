/**
 * Errors and node state of the HTTP API.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { ERROR_CODES } from './errors.ts'
import { Field } from './schemas.ts'

/** The body of every error response: a problem document of RFC 9457. */
export const Problem = Type.Object({
  type: Field.String('`urn:rollcall:error:<code>`'),
  code: Type.Enum([...ERROR_CODES]),
  title: Type.String(),
  status: Type.Integer(),
  detail: Type.String(),
  details: Type.Record(Type.String(), Type.Unknown()),
})
export type Problem = Static<typeof Problem>

export const Health = Type.Object({
  status: Type.Literal('ok', { description: 'Always `ok`.' }),
  hasJoined: Type.Optional(
    Type.Boolean({
      description:
        'Only for `/readyz?rollout=1`: false if the node passes because the catalog has had no majority since the node started. Otherwise absent.',
    }),
  ),
})
export type Health = Static<typeof Health>

export const NotReady = Type.Object({
  status: Type.Literal('not_ready'),
  reasons: Type.Array(Type.Object({ part: Type.String(), reason: Type.String() })),
})
export type NotReady = Static<typeof NotReady>
