/**
 * The requirements that a type sets for its resources.
 *
 * @module
 */

import { Type, type Static } from 'typebox'

export const TypeBody = Type.Object(
  {
    primaryKey: Type.Optional(
      Type.String({
        minLength: 1,
        description:
          'A property that every resource must have, unique in its namespace. Absent: none.',
      }),
    ),
    schema: Type.Optional(
      Type.Record(Type.String(), Type.Unknown(), {
        description: 'A JSON Schema for the properties. Absent: all properties are valid.',
      }),
    ),
  },
  { additionalProperties: false },
)
export type TypeBody = Static<typeof TypeBody>

const Condition = Type.Record(Type.String(), Type.String(), {
  description: 'Holds if the resource has all these properties with these values.',
})

/** A property that a built-in type describes. */
export const ResourceField = Type.Object({
  name: Type.String(),
  description: Type.String(),
  example: Type.Optional(Type.String()),
  default: Type.Optional(Type.String({ description: 'Applies if the property is absent.' })),
  required: Type.Optional(Type.Boolean()),
  requiredIf: Type.Optional(Condition),
  requiredUnless: Type.Optional(Condition),
  choices: Type.Optional(Type.Array(Type.String(), { description: 'The valid values.' })),
  formats: Type.Optional(
    Type.Array(
      Type.Object({
        when: Type.Optional(Condition),
        pattern: Type.String({ description: 'A regular expression that the value must match.' }),
        reason: Type.String({ description: 'The fault of a value that does not match.' }),
      }),
    ),
  ),
})
export type ResourceField = Static<typeof ResourceField>

export const ResourceType = Type.Object({
  type: Type.String(),
  primaryKey: Type.Union([Type.String(), Type.Null()]),
  schema: Type.Union([Type.Record(Type.String(), Type.Unknown()), Type.Null()]),
  revision: Type.Integer({
    description: 'Revision of the description; 0 for a built-in type.',
  }),
  fields: Type.Optional(
    Type.Array(ResourceField, {
      description:
        'Only for `alarm` and `collect`. A resource that does not fit them is stored, and marked as incomplete.',
    }),
  ),
})
export type ResourceType = Static<typeof ResourceType>

export const ResourceTypeList = Type.Object({
  types: Type.Array(ResourceType),
  next: Type.Union([Type.String(), Type.Null()]),
})
export type ResourceTypeList = Static<typeof ResourceTypeList>
