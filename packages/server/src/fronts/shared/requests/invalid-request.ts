/**
 * The error for a request that the schema of its route rejects.
 *
 * @module
 */

import { invalidArgument, mismatchOf, type RegistryError, type Shape } from '@rollcall/protocol'

export type RequestPart = 'body' | 'query' | 'path' | 'headers'

const NOUNS: Readonly<Record<RequestPart, string>> = {
  body: 'field',
  query: 'query parameter',
  path: 'path parameter',
  headers: 'header',
}
/** The router's name for the rest of a path. */
const REST = '*'

/** Names the invalid field, and says which values are valid. */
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

/** `details.field` escapes names as a JSON pointer does. */
function escaped(step: string | number): string {
  return String(step).replaceAll('~', '~0').replaceAll('/', '~1')
}
