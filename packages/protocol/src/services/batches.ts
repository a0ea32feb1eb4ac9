/**
 * Requests that renew or register many instances at once.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Problem } from '../problem.ts'
import { closedObject, Field, Optional } from '../schemas.ts'
import { Instance, Name, RegisterBody, Session } from './instance.ts'

export const HeartbeatItem = closedObject({
  service: Name,
  id: Name,
  env: Type.Optional(Name),
  zone: Type.Optional(Name),
  session: Type.Optional(Session),
  content: Optional.Integer({
    minimum: 0,
    description:
      'The last `contentVersion` that the client received. If the node has older content, or other content of the same session, the client must register again.',
  }),
})
export type HeartbeatItem = Static<typeof HeartbeatItem>

export const HeartbeatsBody = closedObject({
  instances: Type.Array(HeartbeatItem, { description: 'Up to 10,000.' }),
})
export type HeartbeatsBody = Static<typeof HeartbeatsBody>

export const InstanceRef = Type.Object({
  service: Type.String(),
  env: Type.String(),
  zone: Type.String(),
  id: Type.String(),
})
export type InstanceRef = Static<typeof InstanceRef>

export const HeartbeatsAnswer = Type.Object({
  renewed: Field.Integer('The number of renewed instances.'),
  missing: Type.Array(InstanceRef, {
    description: 'The instances that were not found. Register them again.',
  }),
  superseded: Field.Array(
    InstanceRef,
    'A newer process has registered these instances; stop renewing them.',
  ),
  homes: Type.Optional(
    Type.Record(Type.String(), Type.Array(Type.Integer()), {
      description: 'With `homes=1`: for each node id, the indexes of its instances in the request.',
    }),
  ),
})
export type HeartbeatsAnswer = Static<typeof HeartbeatsAnswer>

export const RegistrationItem = closedObject({
  service: Name,
  id: Name,
  env: Type.Optional(Name),
  zone: Type.Optional(Name),
  ...RegisterBody.properties,
})
export type RegistrationItem = Static<typeof RegistrationItem>

export const RegistrationsBody = closedObject({
  instances: Type.Array(RegistrationItem, { description: 'Up to 1,000.' }),
})
export type RegistrationsBody = Static<typeof RegistrationsBody>

export const RegistrationResult = Type.Object({
  status: Field.Integer('The HTTP status that this registration would get as a single request.'),
  contentVersion: Optional.Integer('Only with status 200 or 201.'),
  instance: Type.Optional(Instance),
  problem: Type.Optional(Problem),
})
export type RegistrationResult = Static<typeof RegistrationResult>

export const RegistrationsAnswer = Type.Object({
  refused: Field.Integer('The number of results with a problem.'),
  results: Type.Array(RegistrationResult, { description: 'In the order of the request.' }),
})
export type RegistrationsAnswer = Static<typeof RegistrationsAnswer>
