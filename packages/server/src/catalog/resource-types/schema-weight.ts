/**
 * Checks a schema before it is compiled. Its parts are counted with references resolved, because a
 * few definitions that each refer to the previous one twice would grow the schema exponentially.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { SCHEMA_LIMITS } from '../limits.ts'
import { unescapePointer } from './schema-words.ts'

const FIELD = 'schema'
/** Keywords that refer to other documents, create cycles, or make validation asynchronous. */
const REFUSED: ReadonlySet<string> = new Set([
  '$id',
  'id',
  '$anchor',
  '$dynamicAnchor',
  '$dynamicRef',
  '$recursiveAnchor',
  '$recursiveRef',
  '$vocabulary',
  '$async',
])
const LOCAL = '#/'

/** Throws `invalid_argument` or `limit_exceeded`. */
export function checkSchemaShape(schema: object): void {
  let weight = 0
  const visit = (value: unknown, open: readonly string[], isNamed: boolean): void => {
    if (typeof value !== 'object' || value === null) return
    weight += 1
    checkLimit('schema parts', SCHEMA_LIMITS.parts, weight)
    for (const [name, inner] of Object.entries(value)) {
      if (!isNamed && name === '$ref') follow(inner, open)
      else if (!isNamed && REFUSED.has(name)) throw refused(`"${name}" is not supported`)
      else visit(inner, open, !isNamed && NAMED.has(name))
    }
  }
  const follow = (reference: unknown, open: readonly string[]): void => {
    if (typeof reference !== 'string' || !reference.startsWith(LOCAL)) {
      throw refused('"$ref" must refer to a part of the same schema, as in "#/$defs/name"')
    }
    if (open.includes(reference)) throw refused(`"${reference}" refers to itself`)
    visit(resolve(schema, reference), [...open, reference], false)
  }
  visit(schema, [], false)
  const bytes = Buffer.byteLength(JSON.stringify(schema))
  checkLimit('schema bytes', SCHEMA_LIMITS.bytes, bytes)
}

/** The keywords whose fields are names chosen by the user, not keywords. */
const NAMED: ReadonlySet<string> = new Set([
  '$defs',
  'definitions',
  'properties',
  'patternProperties',
  'dependentSchemas',
  'dependentRequired',
])

function resolve(schema: object, reference: string): object {
  let found: unknown = schema
  for (const step of reference.slice(LOCAL.length).split('/')) {
    const name = unescapePointer(step)
    const isThere = typeof found === 'object' && found !== null && Object.hasOwn(found, name)
    found = isThere ? (found as Readonly<Record<string, unknown>>)[name] : undefined
  }
  if (typeof found !== 'object' || found === null)
    throw refused(`"${reference}" refers to a part that does not exist`)
  return found
}

export function refused(reason: string) {
  return invalidArgument(`The schema is not valid: ${reason}.`, { field: FIELD, reason })
}
