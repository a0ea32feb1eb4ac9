/**
 * The conditions of a search, and their text form. Browsers load this module, so it has no schemas.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'

export const SEARCH_MODES = ['exact', 'prefix', 'contains', 'regex'] as const
export type SearchMode = (typeof SEARCH_MODES)[number]

export interface SearchCondition {
  /** The property to search; `_id` is the id. Default: all properties and the id. */
  readonly key?: string
  readonly value: string
  /** Default: `exact`. Regular expressions use the RE2 syntax. */
  readonly mode?: SearchMode
}

/** The sign before the "=" of a condition for each mode, as in CSS selectors. */
const SIGNS = { exact: '', prefix: '^', contains: '*', regex: '~' } as const
/**
 * A key must also escape the signs of unsupported operators, so that `a!=b` is an error, not a
 * search.
 */
const CONDITION = /^((?:[^\\=^*~!<>$]|\\.)*)([\^*~]?)=(.*)$/s

/** Reads a text such as `hostname^=db-`. Throws `invalid_argument`. */
export function parseCondition(text: string): SearchCondition {
  const [, key, sign, value] = CONDITION.exec(text) ?? []
  const mode = SEARCH_MODES.find((one) => SIGNS[one] === sign)
  if (key === undefined || value === undefined || mode === undefined) {
    const message = `"${text}" is not a condition; write KEY=VALUE, KEY^=PREFIX, KEY*=PART or KEY~=REGEX.`
    throw invalidArgument(message, { field: 'where' })
  }
  return { ...(key !== '' && { key: key.replaceAll(/\\(.)/gs, '$1') }), value, mode }
}

export function formatCondition({ key = '', value, mode = 'exact' }: SearchCondition): string {
  return `${key.replaceAll(/[\\=^*~!<>$]/g, '\\$&')}${SIGNS[mode]}=${value}`
}
