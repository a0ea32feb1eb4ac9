/**
 * The requirements that a type sets for its resources.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { closedObject, Field, nullable, Optional, pageOf } from '../schemas.ts'

export const TypeBody = closedObject({
  primaryKey: Optional.String({
    minLength: 1,
    description: 'A property that every resource must have, unique in its namespace. Absent: none.',
  }),
  schema: Type.Optional(
    Type.Record(Type.String(), Type.Unknown(), {
      description:
        'A JSON Schema (draft 2020-12) for the properties. Patterns are RE2 expressions, `format` is not checked, and references must stay within the schema. Keywords that are unknown or have no effect are rejected. Absent: all properties are valid.',
    }),
  ),
})
export type TypeBody = Static<typeof TypeBody>

const condition = (effect: string) =>
  Type.Optional(
    Type.Record(Type.String(), Type.String(), {
      description: `${effect} the resource has all these values, such as \`{"trigger": "deadman"}\`.`,
    }),
  )

/** A property that a built-in type describes. */
export const ResourceField = Type.Object({
  name: Type.String(),
  description: Type.String(),
  example: Optional.String('A valid value.'),
  default: Optional.String("What lodastack's services receive if the property is absent."),
  required: Optional.Boolean('True if every resource needs it.'),
  requiredIf: condition('The property is required if'),
  requiredUnless: condition('The property is required unless'),
  choices: Optional.Array(Type.String(), { description: 'The valid values.' }),
  formats: Optional.Array(
    Type.Object({
      when: condition('The format applies only if'),
      pattern: Field.String('A regular expression that the value must match.'),
      reason: Field.String('The fault of a value that does not match.'),
    }),
  ),
})
export type ResourceField = Static<typeof ResourceField>

export const ResourceType = Type.Object(
  {
    type: Type.String(),
    primaryKey: nullable(Type.String()),
    schema: nullable(Type.Record(Type.String(), Type.Unknown())),
    revision: Field.Integer('Revision of the description; 0 for a built-in type without one.'),
    fields: Optional.Array(ResourceField, {
      description:
        'Only for `alarm` and `collect`; no description changes them. A resource that does not fit them is stored, and marked as incomplete.',
    }),
  },
  { title: 'type' },
)
export type ResourceType = Static<typeof ResourceType>

export const ResourceTypeList = pageOf({ types: Type.Array(ResourceType) })
export type ResourceTypeList = Static<typeof ResourceTypeList>
