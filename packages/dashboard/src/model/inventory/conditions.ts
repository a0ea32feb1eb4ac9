/**
 * The conditions in the filter of a table of resources, such as `rack=r7,r8` or `owner!=Ann Lee`.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { MACHINE } from '../tree.ts'
import { STATUS, UNKNOWN } from './columns.ts'
import { propertyOf, resourcesOf, type TableRow } from './rows.ts'

export interface Condition {
  readonly name: string
  /** The character before the equals sign: `!`, `^`, `*` or none. */
  readonly sign: string
  /** The alternatives, as typed. */
  readonly values: readonly string[]
}

/** Chinese input methods type curly quotes. */
export const QUOTES = /["“”]/g
const QUOTED = /["“”][^"“”]*["“”]?/g
/** Separates the values of a list. Chinese input methods type the last three. */
export const SEPARATOR = /[,;，；、]/
const LIST_GOES_ON = /[,;，；、]$/
const ALTERNATIVE = /(?:["“”][^"“”]*["“”]?|[^,;，；、"“”])+/g
/** The most words that a value without quotes may have. */
const VALUE_WORDS_MAX = 6

/**
 * Returns the lowercase texts that a condition compares with in one resource of a row. A missing
 * value is the empty text. A machine has one status for all its leaves.
 */
function comparedValues(row: TableRow, resource: Resource, name: string): string[] {
  const isStatus = row.type === MACHINE && name === STATUS
  const value = propertyOf(isStatus ? row : resource, name)?.toLowerCase() ?? ''
  return isStatus && value === '' ? ['', UNKNOWN] : [value]
}

/** Returns a function that compares a stored value with the alternatives. It ignores the sign `!`. */
function finderOf(sign: string, values: readonly string[]): (stored: string) => boolean {
  const sought = values.map((value) => value.toLowerCase())
  if (sign === '^') return (stored) => sought.some((value) => stored.startsWith(value))
  if (sign === '*') return (stored) => sought.some((value) => stored.includes(value))
  const all = new Set(sought)
  return (stored) => all.has(stored)
}

/** Returns a function that lists the resources of a row that meet all conditions. */
export function resourceMatcher(conditions: readonly Condition[]): (row: TableRow) => Resource[] {
  const tests = conditions.map(({ name, sign, values }) => {
    const finds = finderOf(sign, values)
    return (row: TableRow, resource: Resource): boolean =>
      comparedValues(row, resource, name).some(finds) !== (sign === '!')
  })
  return (row) => resourcesOf(row).filter((one) => tests.every((test) => test(row, one)))
}

/** Returns a function that says whether any of the rows has a value, in the sense of the `sign`. */
export function storedIn(
  rows: readonly TableRow[],
  { name, sign }: Pick<Condition, 'name' | 'sign'>,
): (value: string) => boolean {
  const stored = new Set<string>()
  for (const row of rows) {
    for (const resource of resourcesOf(row))
      for (const value of comparedValues(row, resource, name)) stored.add(value)
  }
  if (sign === '' || sign === '!') return (value) => stored.has(value.toLowerCase())
  const all = [...stored]
  return (value) => all.some(finderOf(sign, [value]))
}

/**
 * Reads the values of a condition from `first`, the text after its equals sign, and from the terms
 * that follow. Without quotes, a space or a comma belongs to a value only if a row has that value.
 * Returns the values, and the number of following terms that they include.
 */
export function readValues(
  first: string,
  following: readonly string[],
  isStored: (value: string) => boolean,
): { readonly values: readonly string[]; readonly used: number } {
  if (first === '') return { values: [''], used: 0 }
  const alternativesIn = (text: string): string[] => {
    const whole = text.replaceAll(QUOTES, '')
    if (whole === text && isStored(whole)) return [whole]
    const parts = (text.match(ALTERNATIVE) ?? []).filter((part) => part.trim() !== '')
    return parts.length > 0 ? parts.map((part) => part.trim()) : [whole]
  }
  const isWhole = (part: string): boolean => !/\s/.test(part.replace(QUOTED, '')) || isStored(part)
  const textOf = (count: number): string => [first, ...following.slice(0, count)].join(' ')
  // A list with a space after each comma may have any length.
  let used = [first, ...following].findIndex((term) => !LIST_GOES_ON.test(term))
  if (used === -1) used = following.length
  for (let more = 1; more < VALUE_WORDS_MAX; more += 1) {
    if (used + more > following.length) break
    if (!alternativesIn(textOf(used + more)).every(isWhole)) continue
    used += more
    more = 0
  }
  const text = textOf(used)
  return {
    values: [...new Set(alternativesIn(text).map((one) => one.replaceAll(QUOTES, '')))],
    used,
  }
}
