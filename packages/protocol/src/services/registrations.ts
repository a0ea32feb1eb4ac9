/**
 * Registrations in bulk.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Problem } from '../problem.ts'
import { Instance, Name, RegisterBody } from './instance.ts'

export const RegistrationItem = Type.Object(
  {
    service: Name,
    id: Name,
    env: Type.Optional(Name),
    zone: Type.Optional(Name),
    ...RegisterBody.properties,
  },
  { additionalProperties: false },
)
export type RegistrationItem = Static<typeof RegistrationItem>

export const RegistrationsBody = Type.Object(
  { instances: Type.Array(RegistrationItem, { description: 'Up to 1,000.' }) },
  { additionalProperties: false },
)
export type RegistrationsBody = Static<typeof RegistrationsBody>

export const RegistrationResult = Type.Object({
  status: Type.Integer({ description: 'The status of the same registration as a single request.' }),
  contentVersion: Type.Optional(Type.Integer({ description: 'Only with status 200 or 201.' })),
  instance: Type.Optional(Instance),
  problem: Type.Optional(Problem),
})
export type RegistrationResult = Static<typeof RegistrationResult>

export const RegistrationsAnswer = Type.Object({
  refused: Type.Integer({ description: 'The number of results with a problem.' }),
  results: Type.Array(RegistrationResult, { description: 'In the order of the request.' }),
})
export type RegistrationsAnswer = Static<typeof RegistrationsAnswer>
