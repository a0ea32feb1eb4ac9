/**
 * Renewals in bulk, such as those of all instances on one machine.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Name, Session } from './instance.ts'

export const HeartbeatItem = Type.Object(
  {
    service: Name,
    id: Name,
    env: Type.Optional(Name),
    zone: Type.Optional(Name),
    session: Type.Optional(Session),
    content: Type.Optional(
      Type.Integer({
        minimum: 0,
        description:
          'The last `contentVersion` that the client received. If the node has older content, or other content of the same session, the client must register again.',
      }),
    ),
  },
  { additionalProperties: false },
)
export type HeartbeatItem = Static<typeof HeartbeatItem>

export const HeartbeatsBody = Type.Object(
  { instances: Type.Array(HeartbeatItem, { description: 'Up to 10,000.' }) },
  { additionalProperties: false },
)
export type HeartbeatsBody = Static<typeof HeartbeatsBody>

export const InstanceRef = Type.Object({
  service: Type.String(),
  env: Type.String(),
  zone: Type.String(),
  id: Type.String(),
})
export type InstanceRef = Static<typeof InstanceRef>

export const HeartbeatsAnswer = Type.Object({
  renewed: Type.Integer({ description: 'The number of renewed instances.' }),
  missing: Type.Array(InstanceRef, { description: 'Register these again.' }),
  superseded: Type.Array(InstanceRef, {
    description: 'A newer process has registered these; stop renewing them.',
  }),
  homes: Type.Optional(
    Type.Record(Type.String(), Type.Array(Type.Integer()), {
      description: 'With `homes=1`: for each node id, the indexes of its instances in the request.',
    }),
  ),
})
export type HeartbeatsAnswer = Static<typeof HeartbeatsAnswer>
