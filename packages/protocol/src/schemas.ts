/**
 * The combinations of TypeBox's builders that most schemas need.
 *
 * @module
 */

import {
  Type,
  type TArray,
  type TArrayOptions,
  type TBoolean,
  type TEnum,
  type TInteger,
  type TNull,
  type TNumber,
  type TNumberOptions,
  type TOptional,
  type TProperties,
  type TSchema,
  type TSchemaOptions,
  type TObject,
  type TObjectOptions,
  type TString,
  type TStringOptions,
  type TUnion,
} from 'typebox'

/** The options of a schema, or its description alone. */
type About<Options = TSchemaOptions> = Options | string

/** An object that rejects other properties, as each body of a request does. */
export function closedObject<Properties extends TProperties>(
  properties: Properties,
  options: TObjectOptions = {},
): TObject<Properties> {
  return Type.Object(properties, { additionalProperties: false, ...options })
}

export function nullable<T extends TSchema>(schema: T, about?: About): TUnion<[T, TNull]> {
  return Type.Union([schema, Type.Null()], optionsOf(about))
}

/** A page of a list: its items, and the cursor of the next page. */
export function pageOf<P extends TProperties>(
  items: P,
): TObject<P & { next: TUnion<[TString, TNull]> }> {
  return Type.Object({ ...items, next: nullable(Type.String()) })
}

/** Values that have a description and no other option. `Like` gives a schema another description. */
export const Field = {
  Array: <Item extends TSchema>(item: Item, description: string): TArray<Item> =>
    Type.Array(item, { description }),
  Boolean: (description: string): TBoolean => Type.Boolean({ description }),
  Integer: (description: string): TInteger => Type.Integer({ description }),
  Like: <T extends TSchema>(schema: T, description: string): T =>
    Type.With(schema, { description }) as T,
  String: (description: string): TString => Type.String({ description }),
}

/**
 * Properties that may be absent. Each builder takes the same arguments as the builder of that name
 * in `Type` or `Field`.
 */
export const Optional = {
  Array: <T extends TSchema>(item: T, about?: About<TArrayOptions>): TOptional<TArray<T>> =>
    Type.Optional(Type.Array(item, optionsOf(about))),
  Boolean: (about?: About): TOptional<TBoolean> => Type.Optional(Type.Boolean(optionsOf(about))),
  Enum: <Values extends (string | number)[]>(
    values: readonly [...Values],
    about?: About,
  ): TOptional<TEnum<Values>> => Type.Optional(Type.Enum(values, optionsOf(about))),
  Integer: (about?: About<TNumberOptions>): TOptional<TInteger> =>
    Type.Optional(Type.Integer(optionsOf(about))),
  Like: <T extends TInteger | TString>(schema: T, description: string): TOptional<T> =>
    Type.Optional(Field.Like(schema, description)) as TOptional<T>,
  Number: (about?: About<TNumberOptions>): TOptional<TNumber> =>
    Type.Optional(Type.Number(optionsOf(about))),
  Object: <P extends TProperties>(properties: P, about?: About): TOptional<TObject<P>> =>
    Type.Optional(Type.Object(properties, optionsOf(about))),
  String: (about?: About<TStringOptions>): TOptional<TString> =>
    Type.Optional(Type.String(optionsOf(about))),
}

function optionsOf(about: About | undefined): TSchemaOptions | undefined {
  return typeof about === 'string' ? { description: about } : about
}
