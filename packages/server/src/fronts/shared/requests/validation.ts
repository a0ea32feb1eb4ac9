/**
 * Compiles the schemas of the routes. Validation never changes a body: it does not coerce values,
 * set defaults or remove fields. Numbers and booleans in queries are converted from text.
 *
 * @module
 */

import { invalidArgument, mismatchOf, type RegistryError, type Shape } from '@rollcall/protocol'
import { Ajv, type AnySchema, type ValidateFunction } from 'ajv'
import type { FastifyInstance } from 'fastify'

type RequestPart = 'body' | 'query' | 'path' | 'headers'

const NOUNS: Readonly<Record<RequestPart, string>> = {
  body: 'field',
  query: 'query parameter',
  path: 'path parameter',
  headers: 'header',
}
/** The router's name for the rest of a path. */
const REST = '*'

/** Compiles patterns with the `s` flag, so that `^metadata\..+$` matches names with line breaks. */
const dotAll = Object.assign((pattern: string) => new RegExp(pattern, 'su'), { code: 'dotAll' })
// A test validates the schemas themselves, so that a node does not have to at each start.
const OPTIONS = {
  strict: false,
  removeAdditional: false,
  useDefaults: false,
  validateSchema: false,
  messages: false,
  code: { regExp: dotAll },
}
// All servers of a process share the compiled schemas.
const OF_BODIES = new Ajv({ ...OPTIONS, coerceTypes: false })
const OF_QUERIES = new Ajv({ ...OPTIONS, coerceTypes: true })

/** Maps the framework's names for the parts of a request to the names used in errors. */
const PARTS: Readonly<Record<string, RequestPart>> = {
  querystring: 'query',
  params: 'path',
  headers: 'headers',
}

/** Sets the validator. Answers are encoded as plain JSON; their schemas are documentation only. */
export function validateStrictly(app: FastifyInstance): void {
  app.setValidatorCompiler<AnySchema>(compile)
  app.setSerializerCompiler(() => (answer) => JSON.stringify(answer))
}

type Validator = (data: unknown) => true | { readonly error: RegistryError }

/**
 * Returns a validator that compiles its schema on first use. Compiling all schemas would take half
 * of a node's start-up time.
 */
export function compile(route: { schema: AnySchema; httpPart?: string }): Validator {
  const { schema, httpPart = '' } = route
  const part = PARTS[httpPart] ?? 'body'
  let compiled: ValidateFunction | undefined
  return (data) => {
    compiled ??= (part === 'query' ? OF_QUERIES : OF_BODIES).compile(schema)
    return compiled(data) || { error: invalidRequest(part, schema as Shape, data) }
  }
}

/** Returns the error for a request that its schema rejects. It names the field, and says which values are valid. */
export function invalidRequest(part: RequestPart, shape: Shape, value: unknown): RegistryError {
  const mismatch = mismatchOf(shape, value, { isQuery: part === 'query' })
  const { path = [], reason = 'is not valid', details } = mismatch ?? {}
  const field = [part, ...path.map(escaped)].join('.')
  return invalidArgument(`${subjectOf(part, path)} ${reason}.`, { field, reason, ...details })
}

function subjectOf(part: RequestPart, path: readonly (string | number)[]): string {
  if (path.length === 0) return `The ${part}`
  if (part === 'path' && path[0] === REST) return 'The end of the path'
  if (part !== 'body') return `The ${NOUNS[part]} "${path[0]}"`
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
  return `The ${NOUNS[part]} "${steps.join('').replace(/^\./, '')}"`
}

/** Escapes a name for `details.field`, as in a JSON pointer. */
function escaped(step: string | number): string {
  return String(step).replaceAll('~', '~0').replaceAll('/', '~1')
}
