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
    description:
      'A property that every resource must have, with a value that is unique in its namespace. If absent, the type has no primary key.',
  }),
  schema: Type.Optional(
    Type.Record(Type.String(), Type.Unknown(), {
      description:
        'A JSON Schema (draft 2020-12) for the properties. Patterns are RE2 expressions, `format` is not checked, and references must stay within the schema. Unknown keywords are rejected. `minimum` and the other keywords for numbers have no effect unless the schema asks for a number. Absent: all properties are valid.',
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
  required: Optional.Boolean('True if every resource needs this property.'),
  requiredIf: condition('The property is required if'),
  requiredUnless: condition('The property is required unless'),
  choices: Optional.Array(Type.String(), { description: 'The valid values.' }),
  formats: Optional.Array(
    Type.Object({
      when: condition('The format applies only if'),
      pattern: Field.String('A regular expression that the value must match.'),
      reason: Field.String('The reason that is reported for a value that does not match.'),
    }),
  ),
})
export type ResourceField = Static<typeof ResourceField>

export const ResourceType = Type.Object(
  {
    type: Type.String(),
    primaryKey: nullable(Type.String()),
    schema: nullable(Type.Record(Type.String(), Type.Unknown())),
    revision: Field.Integer(
      "The revision of the type's description; 0 for a built-in type without a description.",
    ),
    fields: Optional.Array(ResourceField, {
      description:
        'The built-in fields. Only for `alarm` and `collect`; a description of the type does not change them. A resource that does not fit these fields is still stored, but is marked as incomplete.',
    }),
  },
  { title: 'type' },
)
export type ResourceType = Static<typeof ResourceType>

export const ResourceTypeList = pageOf({ types: Type.Array(ResourceType) })
export type ResourceTypeList = Static<typeof ResourceTypeList>
