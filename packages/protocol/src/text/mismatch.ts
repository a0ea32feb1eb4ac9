/**
 * Finds the part of a value that a schema rejects, and says why. A compiled validator decides
 * whether a value is valid, but its errors are not shown, because they quote the schema, and list
 * every alternative of a union.
 *
 * @module
 */

import type { ErrorDetails } from '../errors.ts'
import { choicesOf, fieldsOf, formOf, NOT_EMPTY, type Shape } from './forms.ts'
import { shortened } from './words.ts'

export interface Mismatch {
  /** The names and indexes that lead to the invalid part. */
  readonly path: readonly (string | number)[]
  /** Completes a sentence that starts with the name of the part: `must be true or false, …`. */
  readonly reason: string
  /** `expected`, `minimum` and `maximum` for a wrong value; `missing` or `unknown` for a field. */
  readonly details: ErrorDetails
}

export interface MismatchOptions {
  /** In a query, numbers and booleans are text, fields are parameters, and lists are repetitions. */
  readonly isQuery?: boolean
}

type Fields = Readonly<Record<string, unknown>>

/** Returns the first mismatch; undefined if the value is valid. */
export function mismatchOf(
  shape: Shape,
  value: unknown,
  options: MismatchOptions = {},
): Mismatch | undefined {
  if (shape.anyOf) return ofUnion(shape, value, options)
  const read = options.isQuery === true ? fromText(shape, value) : value
  if (!hasType(shape, read) || !isInBounds(shape, read)) return wrongValue(shape, read, options)
  if (Array.isArray(read)) return ofParts(read.entries(), () => shape.items, options)
  return isObject(read) ? ofObject(shape, read, options) : undefined
}

function ofObject(shape: Shape, value: Fields, options: MismatchOptions): Mismatch | undefined {
  const { properties = {}, patternProperties = {}, required = [] } = shape
  const patterns = Object.entries(patternProperties).map(
    ([pattern, values]) => [new RegExp(pattern, 'su'), values] as const,
  )
  const shapeOf = (name: string): Shape | undefined =>
    Object.hasOwn(properties, name)
      ? properties[name]
      : patterns.find(([names]) => names.test(name))?.[1]
  const noun = options.isQuery === true ? 'parameter' : 'field'
  // An unknown name comes first, because it is often the misspelled name of a missing field.
  const unknown = Object.keys(value).find((name) => !shapeOf(name))
  if (unknown !== undefined && shape.additionalProperties === false) {
    const known = Object.keys(fieldsOf(shape)).join(', ') || 'none'
    const reason = `cannot have the ${noun} ${quoted(unknown)}; the valid ${noun}s are: ${known}`
    return { path: [], reason, details: { unknown: shortened(unknown) } }
  }
  const missing = required.find((name) => value[name] === undefined)
  if (missing !== undefined) {
    const expected = formOf(properties[missing] ?? {})
    const reason = `needs the ${noun} "${missing}", which must be ${expected}`
    return { path: [], reason, details: { missing, expected } }
  }
  return ofParts(Object.entries(value), shapeOf, options)
}

function ofParts<Step extends string | number>(
  parts: Iterable<readonly [Step, unknown]>,
  shapeOf: (step: Step) => Shape | undefined,
  options: MismatchOptions,
): Mismatch | undefined {
  for (const [step, part] of parts) {
    const shape = shapeOf(step)
    const found = shape && mismatchOf(shape, part, options)
    if (found) return { ...found, path: [step, ...found.path] }
  }
  return undefined
}

/** Reports the mismatch of the alternative that the sender meant, or else lists the alternatives. */
function ofUnion(union: Shape, value: unknown, options: MismatchOptions): Mismatch | undefined {
  const { anyOf = [] } = union
  if (anyOf.some((shape) => !mismatchOf(shape, value, options))) return undefined
  if (typeof value !== 'object' || value === null) return wrongValue(union, value, options)
  const alike = anyOf.filter((shape) => shape.type !== undefined && hasType(shape, value))
  const scores = alike.map(({ required = [] }) => required.filter((name) => name in value).length)
  const best = Math.max(...scores)
  const [meant, ...others] = alike.filter((_, index) => scores[index] === best)
  if (meant && others.length === 0) return mismatchOf(meant, value, options)
  if (!meant) return wrongValue(union, value, options)
  const fields = alike.map(({ required = [] }) =>
    required.map((name) => `"${name}"`).join(' with '),
  )
  const expected = `${formOf(meant)}, with exactly one of ${fields.join(', ')}`
  return { path: [], reason: `must be ${expected}`, details: { expected } }
}

function wrongValue(shape: Shape, value: unknown, { isQuery }: MismatchOptions): Mismatch {
  // Hide the alternative of a list in a query, where a client repeats the parameter instead.
  const main = shape.anyOf?.[0] ?? shape
  const expected = formOf(isQuery === true ? main : shape)
  const { minimum, maximum } = main
  const reason =
    isQuery === true && Array.isArray(value)
      ? `must appear only once, as ${expected}`
      : value === '' && expected === NOT_EMPTY
        ? 'must not be empty'
        : `must be ${expected}, not ${shown(main, value)}`
  const bounds = {
    ...(minimum !== undefined && { minimum }),
    ...(maximum !== undefined && { maximum }),
  }
  return { path: [], reason, details: { expected, ...bounds } }
}

function hasType({ type }: Shape, value: unknown): boolean {
  if (type === 'integer') return Number.isInteger(value)
  if (type === 'array') return Array.isArray(value)
  if (type === 'object') return isObject(value)
  if (type === 'null') return value === null
  return type === undefined || typeof value === type
}

function isInBounds(shape: Shape, value: unknown): boolean {
  if (choicesOf(shape)?.includes(value) === false) return false
  if (typeof value === 'number') return isBetween(value, shape.minimum, shape.maximum)
  if (Array.isArray(value)) return isBetween(value.length, shape.minItems, shape.maxItems)
  if (typeof value !== 'string') return true
  if (!isBetween(lengthOf(value), shape.minLength, shape.maxLength)) return false
  return shape.pattern === undefined || new RegExp(shape.pattern, 'u').test(value)
}

function isBetween(value: number, min = -Infinity, max = Infinity): boolean {
  return value >= min && value <= max
}

/** JSON Schema counts code points. */
function lengthOf(text: string): number {
  return text.replaceAll(/[\u{10000}-\u{10FFFF}]/gu, ' ').length
}

function fromText({ type }: Shape, value: unknown): unknown {
  if (typeof value !== 'string' || value === '') return value
  if (type === 'boolean') return value === 'true' || value === 'false' ? value === 'true' : value
  const isNumber = (type === 'integer' || type === 'number') && !Number.isNaN(Number(value))
  return isNumber ? Number(value) : value
}

/** Describes a value for a message. Omits content that may be free text, which could be secret. */
function shown(shape: Shape, value: unknown): string {
  if (Array.isArray(value)) return shape.type === 'array' ? `${value.length} items` : 'a list'
  if (isObject(value)) return 'an object'
  const isFree = shape.pattern === undefined && choicesOf(shape) === undefined
  if (typeof value !== 'string') {
    return typeof value === 'number' && shape.type === 'string' ? 'a number' : String(value)
  }
  if (value === '') return 'an empty text'
  if (lengthOf(value) > (shape.maxLength ?? Infinity)) return `${lengthOf(value)} characters`
  if (!isFree) return quoted(value)
  return shape.type === 'object' || shape.type === 'array' ? 'a text' : `the text ${quoted(value)}`
}

function quoted(text: string): string {
  return JSON.stringify(shortened(text))
}

/** Whether a parsed value has fields: it is neither a list nor null. */
export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
