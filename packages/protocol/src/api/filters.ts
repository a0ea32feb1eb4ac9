/**
 * The query parameters that select instances.
 *
 * @module
 */

import {
  Type,
  type TArray,
  type TObject,
  type TOptional,
  type TProperties,
  type TSchema,
  type TUnion,
} from 'typebox'
import { LIMITS } from '../limits.ts'
import { closedObject, Field, Optional } from '../schemas.ts'
import { InstanceStatus, Name } from '../services/instance.ts'

const Tag = Type.String({ minLength: 1, maxLength: LIMITS.tagMaxLength })

export const FILTERS = {
  zone: Type.Optional(Name),
  near: Optional.Like(
    Name,
    'Lists the instances of this zone first. Default: the header `X-Rollcall-Zone`, or else the site of the node.',
  ),
  status: Type.Optional(InstanceStatus),
  tag: several(Tag, 'Only instances with this tag. Repeat the parameter to require several tags.'),
  version: Optional.String({ maxLength: LIMITS.versionMaxLength }),
}

/** Returns a query with these parameters, and with any number of `metadata.KEY`. */
export function withMetadata<P extends TProperties>(properties: P): TObject<P> {
  const pair = Field.String('Only instances with this value in their metadata.')
  const patternProperties = { '^metadata\\..+$': pair }
  return closedObject(properties, { patternProperties })
}

/** Returns a parameter that may be repeated. */
export function several<T extends TSchema>(
  one: T,
  description: string,
): TOptional<TUnion<[T, TArray<T>]>> {
  return Type.Optional(Type.Union([one, Type.Array(one)], { description }))
}
