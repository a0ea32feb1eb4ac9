/**
 * The format of the value of a key. `syntax.ts` has the parsers.
 *
 * @module
 */

import { NACOS_PREFIX, nacosTypeOf } from '../nacos/config.ts'

/** The formats with their names for people. */
export const KEY_FORMATS = {
  json: 'JSON',
  yaml: 'YAML',
  properties: 'properties',
  xml: 'XML',
  toml: 'TOML',
} as const
export type KeyFormat = keyof typeof KEY_FORMATS

/**
 * Returns the type of a configuration of Nacos, or else the format of the extension. The type `text`
 * says nothing, since Nacos' clients send it by default. Other keys may use their flags for anything.
 */
export function keyFormatOf(key: string, flags?: string): KeyFormat | undefined {
  const types = [nacosTypeOf(key, key.startsWith(NACOS_PREFIX) ? flags : '0'), nacosTypeOf(key)]
  return types.find((type): type is KeyFormat => type in KEY_FORMATS)
}

/** Lines and columns count from 1. */
export interface SyntaxFault {
  readonly line: number
  readonly column: number
  /** Starts in lower case, and has no full stop. It may name an element or a tag, but quotes no value. */
  readonly reason: string
}

/** Returns words such as `not valid JSON in line 1, column 2: expected a value`. */
export function faultText(format: KeyFormat, { line, column, reason }: SyntaxFault): string {
  return `not valid ${KEY_FORMATS[format]} in line ${line}, column ${column}: ${reason}`
}
