/**
 * The filter of a table of resources: words, and conditions such as `rack=r7`.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { propertyOf } from './rows.ts'

export interface RowFilter {
  /** The terms that are not conditions, in lowercase. */
  readonly words: readonly string[]
  readonly meetsConditions: (row: Resource) => boolean
}

/** Chinese input methods type curly quotes and a full-width equals sign. */
const TERM = /(?:["“”][^"“”]*["“”]?|[^\s"“”])+/g
const QUOTES = /["“”]/g
const CONDITION = /^(.+?)([!^*]?)[=＝](.*)$/
/** Shorter words occur in random ids by chance. */
const ID_PART_MIN_LENGTH = 8

/**
 * Parses a filter. A term is a condition only if it starts with one of the property `names`. So a
 * misspelled `onwer!=ann` selects no row instead of all rows.
 */
export function parseFilter(typed: string, names: readonly string[]): RowFilter {
  const words: string[] = []
  const conditions: ((row: Resource) => boolean)[] = []
  for (const quotedTerm of typed.match(TERM) ?? []) {
    const term = quotedTerm.replaceAll(QUOTES, '')
    const [, key, sign = '', value = ''] = CONDITION.exec(term) ?? []
    const name =
      names.find((one) => one === key) ??
      names.find((one) => one.toLowerCase() === key?.toLowerCase())
    if (name === undefined) words.push(term.toLowerCase())
    else {
      const sought = value.toLowerCase()
      conditions.push((row) => holds((propertyOf(row, name) ?? '').toLowerCase(), sign, sought))
    }
  }
  return { words, meetsConditions: (row) => conditions.every((condition) => condition(row)) }
}

function holds(value: string, sign: string, sought: string): boolean {
  if (sign === '^') return value.startsWith(sought)
  if (sign === '*') return value.includes(sought)
  return sign === '!' ? value !== sought : value === sought
}

export function filterRows(rows: readonly Resource[], filter: RowFilter): Resource[] {
  const { words, meetsConditions } = filter
  const candidates = rows.filter(meetsConditions)
  if (words.length === 0) return candidates
  return candidates.filter(({ id, ns, properties, incomplete }) => {
    const texts = [ns, incomplete && 'incomplete', ...Object.values(properties)]
    const text = texts.join('\n').toLowerCase()
    return words.every((word) => text.includes(word) || matchesId(id.toLowerCase(), word))
  })
}

function matchesId(id: string, word: string): boolean {
  return word.length < ID_PART_MIN_LENGTH ? id === word : id.includes(word)
}
