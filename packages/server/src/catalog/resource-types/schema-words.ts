/**
 * Turns the validator's errors for users' JSON schemas into readable messages. A pattern cannot be
 * put into words, so the message shows the `description` and `examples` next to the pattern in the
 * schema.
 *
 * @module
 */

import type { ErrorObject } from 'ajv/dist/2020.js'

/** Where and why properties do not fit. */
export interface SchemaViolation {
  /** A JSON pointer into the properties. */
  readonly path: string
  readonly reason: string
}

type Fields = Readonly<Record<string, unknown>>

const UNIONS: ReadonlySet<string> = new Set(['anyOf', 'oneOf'])
/** The non-string types that a string value can represent. */
const SPELLED: ReadonlySet<string> = new Set(['number', 'integer', 'boolean'])
const OTHER_FORM = 'does not have the form that the schema of the type requires'
const NOTE_MAX_LENGTH = 200
const TYPES: Readonly<Record<string, string>> = {
  string: 'a text',
  array: 'a list',
  object: 'an object',
  boolean: 'true or false',
  integer: 'a whole number',
  number: 'a number',
}

/** Explains why properties were rejected. The errors come from a validator in verbose mode. */
export function misfitOf(errors: readonly ErrorObject[]): SchemaViolation {
  // A union's error comes after the errors of its alternatives. Report the union, since no single
  // alternative is the cause.
  const error = errors.findLast(({ keyword }) => UNIONS.has(keyword)) ?? errors[0]
  if (!error) return { path: '', reason: OTHER_FORM }
  const params: Fields = error.params
  const missing = params['missingProperty']
  const name =
    error.propertyName ?? missing ?? params['additionalProperty'] ?? params['unevaluatedProperty']
  const step = typeof name === 'string' ? `/${escapePointer(name)}` : ''
  const schema = fieldsOf(error.parentSchema)
  const about = typeof missing === 'string' ? fieldsOf(schema['properties'])[missing] : schema
  const isAllowed = name === missing || error.propertyName !== undefined
  const subject = error.propertyName === undefined ? '' : 'has a name that '
  const reason = UNIONS.has(error.keyword) ? ofUnion(error, errors) : violationWords(error)
  return {
    path: error.instancePath + step,
    reason: subject + reason + (isAllowed ? noteOf(fieldsOf(about)) : ''),
  }
}

/** Returns a sentence without its full stop, such as `the property "size" is required`. */
export function violationSentence({ path, reason }: SchemaViolation): string {
  if (path === '') return `the resource ${reason}`
  return `the property "${unescapePointer(path.slice(1))}" ${reason}`
}

/** Explains why a schema itself was rejected. */
export function faultOfSchema([error]: readonly ErrorObject[]): string {
  if (!error) return 'it does not follow JSON Schema 2020-12'
  const { type } = error.params as Fields
  const words = [type].flat().map((each) => TYPES[String(each)] ?? String(each))
  const reason = error.keyword === 'type' ? `must be ${words.join(' or ')}` : violationWords(error)
  const where = error.instancePath.slice(1).replaceAll('/', '.')
  return `"${where}" ${reason === OTHER_FORM ? 'does not follow JSON Schema 2020-12' : reason}`
}

function violationWords({ keyword, params, parentSchema, instancePath }: ErrorObject): string {
  const { limit, property, type, multipleOf, allowedValue, allowedValues } = params as Fields
  switch (keyword) {
    case 'required':
      return 'is required'
    case 'dependentRequired':
    case 'dependencies':
      return `is required together with "${String(property)}"`
    case 'additionalProperties':
    case 'unevaluatedProperties': {
      const known = Object.keys(fieldsOf(fieldsOf(parentSchema)['properties'])).join(', ')
      return known === '' ? 'is not allowed' : `is not allowed; the schema lists ${known}`
    }
    case 'false schema':
      return 'is not allowed'
    case 'const':
      return `must be ${JSON.stringify(allowedValue)}`
    case 'enum':
      return `must be one of ${[allowedValues].flat().map(jsonOf).join(', ')}`
    case 'type':
      return ofType([type].flat().map(String), instancePath)
    case 'minLength':
      return limit === 1 ? 'must not be empty' : `must have at least ${String(limit)} characters`
    case 'maxLength':
      return `must have at most ${String(limit)} characters`
    case 'minProperties':
      return `must have at least ${String(limit)} properties`
    case 'maxProperties':
      return `must have at most ${String(limit)} properties`
    case 'minimum':
      return `must be at least ${String(limit)}`
    case 'maximum':
      return `must be at most ${String(limit)}`
    case 'exclusiveMinimum':
      return `must be greater than ${String(limit)}`
    case 'exclusiveMaximum':
      return `must be less than ${String(limit)}`
    case 'multipleOf':
      return `must be a multiple of ${String(multipleOf)}`
    case 'minItems':
      return 'must not be empty'
    case 'uniqueItems':
      return 'must not list a value twice'
    case 'not':
      return 'has a value that the schema of the type excludes'
    default:
      return OTHER_FORM
  }
}

function ofType(types: readonly string[], path: string): string {
  const possible = types.filter((type) => path !== '' && SPELLED.has(type))
  if (possible.length > 0) return `must be ${possible.map((type) => TYPES[type]).join(' or ')}`
  return `cannot be valid: the schema requires the type ${types.join()}, but a resource is an object whose values are texts`
}

function ofUnion(union: ErrorObject, errors: readonly ErrorObject[]): string {
  if (Array.isArray(union.params['passingSchemas'])) {
    return 'fits several alternatives of the schema, but must fit exactly one'
  }
  const reasons = errors
    .filter(({ keyword }) => !UNIONS.has(keyword) && keyword !== 'propertyNames')
    .map((error) => {
      const misfit = misfitOf([error])
      return misfit.path === union.instancePath ? `it ${misfit.reason}` : violationSentence(misfit)
    })
  return `fits no alternative of the schema: ${[...new Set(reasons)].join(', or ')}`
}

function noteOf({ description, title, examples }: Fields): string {
  const words = description ?? title
  const example: unknown = Array.isArray(examples) ? examples[0] : undefined
  const notes = [
    ...(typeof words === 'string' ? [words.replace(/\.$/, '')] : []),
    ...(example === undefined ? [] : [`such as ${jsonOf(example)}`]),
  ].map((note) => note.slice(0, NOTE_MAX_LENGTH))
  return notes.length === 0 ? '' : ` (${notes.join(', ')})`
}

function jsonOf(value: unknown): string {
  return JSON.stringify(value)
}

function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {}
}

function escapePointer(name: string): string {
  return name.replaceAll('~', '~0').replaceAll('/', '~1')
}

/** Returns the name of a property from one step of a JSON pointer. */
export function unescapePointer(step: string): string {
  return step.replaceAll('~1', '/').replaceAll('~0', '~')
}
