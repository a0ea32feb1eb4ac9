/**
 * The combinations of TypeBox's builders that most schemas need.
 *
 * @module
 */

import { Type } from 'typebox'
import type { TArray, TArrayOptions, TBoolean, TEnum, TInteger, TNull, TObject } from 'typebox'
import type { TNumberOptions, TOptional, TProperties, TSchema, TSchemaOptions } from 'typebox'
import type { TObjectOptions, TString, TStringOptions, TUnion } from 'typebox'

/** An object that rejects other properties, as each body of a request does. */
export function closedObject<Properties extends TProperties>(
  properties: Properties,
  options: TObjectOptions = {},
): TObject<Properties> {
  return Type.Object(properties, { additionalProperties: false, ...options })
}

export function nullable<Schema extends TSchema>(
  schema: Schema,
  options?: TSchemaOptions,
): TUnion<[Schema, TNull]> {
  return Type.Union([schema, Type.Null()], options)
}

/** Properties that may be absent. Each takes the arguments of its namesake in `Type`. */
export const Optional = {
  Array: <Item extends TSchema>(item: Item, options?: TArrayOptions): TOptional<TArray<Item>> =>
    Type.Optional(Type.Array(item, options)),
  Boolean: (options?: TSchemaOptions): TOptional<TBoolean> => Type.Optional(Type.Boolean(options)),
  Enum: <Values extends (string | number)[]>(
    values: readonly [...Values],
    options?: TSchemaOptions,
  ): TOptional<TEnum<Values>> => Type.Optional(Type.Enum(values, options)),
  Integer: (options?: TNumberOptions): TOptional<TInteger> => Type.Optional(Type.Integer(options)),
  String: (options?: TStringOptions): TOptional<TString> => Type.Optional(Type.String(options)),
}
