/**
 * Says in plain words which values a JSON schema of this project accepts. Messages use these words,
 * and never quote a schema.
 *
 * @module
 */

import { LIMITS } from '../limits.ts'
import {
  ADDRESS_PATTERN,
  CHANGE_ID_PATTERN,
  HOST_NAME_PATTERN,
  LEASE_ID_PATTERN,
  NAME_PATTERN,
  NAMESPACE_NAME_PATTERN,
  WAIT_PATTERN,
} from '../names.ts'
import { DURATION_PATTERN } from './times.ts'

/**
 * The JSON Schema keywords that this module can describe. A test rejects routes with other
 * keywords.
 */
export interface Shape {
  readonly type?: string
  readonly const?: unknown
  readonly enum?: readonly unknown[]
  /** Messages show the first example. */
  readonly examples?: readonly unknown[]
  readonly anyOf?: readonly Shape[]
  readonly pattern?: string
  readonly minLength?: number
  readonly maxLength?: number
  readonly minimum?: number
  readonly maximum?: number
  readonly items?: Shape
  readonly minItems?: number
  readonly maxItems?: number
  readonly required?: readonly string[]
  readonly properties?: Readonly<Record<string, Shape>>
  /** Only patterns that consist of a prefix and a wildcard, such as `^a\..+$`, are supported. */
  readonly patternProperties?: Readonly<Record<string, Shape>>
  readonly additionalProperties?: boolean
}

/** The meaning of a pattern, and a text that matches it. */
export interface Form {
  readonly words: string
  readonly example: string
}

/** The form of each pattern in the schemas of the API. */
export const FORMS: Readonly<Record<string, Form>> = {
  [NAME_PATTERN]: {
    words: `a name of 1 to ${LIMITS.nameMaxLength} letters, digits and . _ - : / (without ".." or a leading slash)`,
    example: 'orders-1',
  },
  [ADDRESS_PATTERN]: {
    words: 'an address of the form scheme://host:port',
    example: 'http://10.0.0.5:8080',
  },
  [CHANGE_ID_PATTERN]: {
    words: 'an id of 1 to 64 letters, digits and . _ - that starts with a letter or a digit',
    example: '3f9c1a7be204',
  },
  [HOST_NAME_PATTERN]: { words: 'a host name without a port', example: 'shop.example' },
  [NAMESPACE_NAME_PATTERN]: {
    words: 'a name of lowercase letters, digits and dashes',
    example: 'web-shop',
  },
  [WAIT_PATTERN]: { words: 'a whole number with the unit ms, s or m', example: '30s' },
  [DURATION_PATTERN]: { words: 'a whole number with the unit m, h, d or w', example: '1d' },
  [LEASE_ID_PATTERN]: { words: 'the id of a lease, which is a whole number from 1', example: '42' },
}

export const NOT_EMPTY = 'a text that is not empty'

/** Returns the words that follow "must be", such as `a whole number from 1 to 10`. */
export function formOf(shape: Shape): string {
  if (shape.anyOf) return shape.anyOf.map(formOf).join(', or ')
  const choices = choicesOf(shape)
  if (choices) return `${choices.length > 1 ? 'one of ' : ''}${choices.map(String).join(', ')}`
  const example = `such as ${JSON.stringify(exampleOf(shape))}`
  switch (shape.type ?? '') {
    case 'string':
      return formOfText(shape)
    case 'integer':
      return `a whole number ${rangeOf(shape.minimum, shape.maximum) ?? example}`
    case 'number':
      return `a number ${rangeOf(shape.minimum, shape.maximum) ?? example}`
    case 'boolean':
      return 'true or false'
    case 'array':
      return `a list${sizeOf(shape.minItems, shape.maxItems, 'items')} ${example}`
    case 'object':
      return `an object ${example}`
    default:
      return shape.type ?? 'a value'
  }
}

/** Returns the words for the text that a pattern of `FORMS` accepts. */
export function formOfPattern(pattern: string): string {
  return formOf({ type: 'string', pattern })
}

/** Returns a small value that the schema accepts. */
export function exampleOf(shape: Shape): unknown {
  if (shape.examples) return shape.examples[0]
  if (shape.anyOf?.[0]) return exampleOf(shape.anyOf[0])
  const choices = choicesOf(shape)
  if (choices) return choices[0]
  switch (shape.type ?? '') {
    case 'integer':
    case 'number':
      return Math.min(Math.max(shape.minimum ?? 1, 1), shape.maximum ?? Infinity)
    case 'boolean':
      return true
    case 'null':
      return null
    case 'array':
      return Array.from({ length: shape.minItems ?? 1 }, () => exampleOf(shape.items ?? {}))
    case 'object':
      return exampleOfObject(shape)
    default:
      return FORMS[shape.pattern ?? '']?.example ?? 'text'
  }
}

/** Returns the allowed values, if the schema lists them. */
export function choicesOf(shape: Shape): readonly unknown[] | undefined {
  return 'const' in shape ? [shape.const] : shape.enum
}

/** Matches all of a pattern of names except its prefix. TypeBox writes a wildcard as `[\s\S]*`. */
const SYNTAX = /^\^|(?:\.|\[\\s\\S\])[*+]\$$|\\/g

/** Returns the fields of an object, with one example for each pattern of names. */
export function fieldsOf({
  properties,
  patternProperties = {},
}: Shape): Readonly<Record<string, Shape>> {
  const others = Object.entries(patternProperties).map(
    ([pattern, values]) => [`${pattern.replaceAll(SYNTAX, '')}name`, values] as const,
  )
  return { ...properties, ...Object.fromEntries(others) }
}

function exampleOfObject(shape: Shape): object {
  const fields = fieldsOf(shape)
  const { required = Object.keys(fields).slice(0, 1) } = shape
  return Object.fromEntries(required.map((name) => [name, exampleOf(fields[name] ?? {})]))
}

function formOfText({ pattern = '', minLength, maxLength }: Shape): string {
  const form = FORMS[pattern]
  if (form) return `${form.words}, such as "${form.example}"`
  if (minLength === 1 && maxLength === undefined) return NOT_EMPTY
  return `a text${sizeOf(minLength, maxLength, 'characters')}`
}

function rangeOf(min: number | undefined, max: number | undefined): string | undefined {
  if (max === undefined) return min === undefined ? undefined : `of at least ${min}`
  const top = max === Number.MAX_SAFE_INTEGER ? '2^53 - 1' : max
  return min === undefined ? `of at most ${top}` : `from ${min} to ${top}`
}

function sizeOf(min: number | undefined, max: number | undefined, unit: string): string {
  if (max === undefined) return min === undefined ? '' : ` of ${min} or more ${unit}`
  return min === undefined ? ` of at most ${max} ${unit}` : ` of ${min} to ${max} ${unit}`
}
