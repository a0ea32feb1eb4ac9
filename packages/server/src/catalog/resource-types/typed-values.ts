/**
 * Converts property values for schema validation. Properties are always strings. If a schema
 * rejects a string because it expects a number or a boolean, the string is parsed and the parsed
 * value is validated instead. A string that is valid as it is therefore always stays valid.
 *
 * @module
 */

import type { ErrorObject } from 'ajv/dist/2020.js'
import { unescapePointer } from './schema-words.ts'

export type TypedValues = Readonly<Record<string, string | number | boolean>>

/** Decimal, also with leading zeros. `Number` alone would accept "", " 1" and "0x1f". */
const NUMBER = /^[+-]?(?:\d+(?:\.\d+)?|\.\d+)(?:e[+-]?\d+)?$/i
/** Spreadsheets write TRUE. */
const BOOLEAN = /^(?:true|false)$/i

/**
 * Parses the strings for which these errors expect a number or a boolean. Returns undefined if
 * there are none.
 */
export function retyped(
  values: TypedValues,
  errors: readonly ErrorObject[],
): TypedValues | undefined {
  let changed: Record<string, string | number | boolean> | undefined
  for (const error of errors) {
    const name = unescapePointer(error.instancePath.slice(1))
    const text = values[name]
    const value = typeof text === 'string' ? parseScalar(text) : undefined
    if (value === undefined || !typesOf(error).includes(typeof value)) continue
    changed ??= { ...values }
    changed[name] = value
  }
  return changed
}

function parseScalar(text: string): number | boolean | undefined {
  if (BOOLEAN.test(text)) return text.toLowerCase() === 'true'
  return NUMBER.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined
}

/** The types that an error asks for, as `typeof` names them. */
function typesOf({ keyword, schema }: ErrorObject): readonly unknown[] {
  const listed: readonly unknown[] = [schema].flat()
  if (keyword === 'type') return listed.map((type) => (type === 'integer' ? 'number' : type))
  return keyword === 'enum' || keyword === 'const' ? listed.map((value) => typeof value) : []
}
