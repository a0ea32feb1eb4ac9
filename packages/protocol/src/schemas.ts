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

/** Values that have a description and no other option. */
export const Field = {
  Boolean: (description: string): TBoolean => Type.Boolean({ description }),
  Integer: (description: string): TInteger => Type.Integer({ description }),
  String: (description: string): TString => Type.String({ description }),
}

/** Properties that may be absent. Each takes the arguments of its namesake in `Type` or `Field`. */
export const Optional = {
  Array: <Item extends TSchema>(item: Item, options?: TArrayOptions): TOptional<TArray<Item>> =>
    Type.Optional(Type.Array(item, options)),
  Boolean: (about?: TSchemaOptions | string): TOptional<TBoolean> =>
    Type.Optional(Type.Boolean(optionsOf(about))),
  Enum: <Values extends (string | number)[]>(
    values: readonly [...Values],
    options?: TSchemaOptions,
  ): TOptional<TEnum<Values>> => Type.Optional(Type.Enum(values, options)),
  Integer: (about?: TNumberOptions | string): TOptional<TInteger> =>
    Type.Optional(Type.Integer(optionsOf(about))),
  String: (about?: TStringOptions | string): TOptional<TString> =>
    Type.Optional(Type.String(optionsOf(about))),
}

function optionsOf(about: TSchemaOptions | string | undefined): TSchemaOptions | undefined {
  return typeof about === 'string' ? { description: about } : about
}
