/**
 * The filter of a list of resources: words, conditions such as `rack=r7`, or a list of hostnames.
 *
 * @module
 */

import { searchedText, type Texts } from '../filter.ts'
import { MACHINE } from '../tree.ts'
import { STATUS, UNKNOWN } from './columns.ts'
import { matchCounter, QUOTES, readValues, storedIn, type Condition } from './conditions.ts'
import { propertyNamesOf, resourcesOf, valuesOf, type TableRow } from './rows.ts'

export interface RowFilter {
  /** The terms that are not conditions, in lowercase. */
  readonly words: readonly string[]
  /** The words that occur only within the generated ids of machines, in lowercase. */
  readonly idParts: readonly string[]
  readonly conditions: readonly Condition[]
  /** The values in lists that no row has. */
  readonly missing: readonly string[]
}

/** Returns what a row shows besides its values and namespaces. */
type MoreTexts<Row> = (row: Row) => Texts

/** Chinese input methods type curly quotes and a full-width equals sign. */
const TERM = /(?:["“”][^"“”]*["“”]?|[^\s"“”])+/g
const CONDITION = /^(.+?)([!^*]?)[=＝](.*)$/
const HOSTNAME = { name: 'hostname', sign: '' } as const
const VERBS: Readonly<Record<string, string>> = {
  '!': 'is not',
  '^': 'starts with',
  '*': 'contains',
}
const GENERATED_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
/** The explanation of a filter only counts the values of a longer list. */
const NAMED_VALUES_MAX = 5
/** A filter with more words is a pasted list. Searching all rows for each word would be slow. */
const PLAIN_WORDS_MAX = 20

/**
 * Parses a filter. A term is a condition only if it starts with a property of one of the `rows`. So
 * a misspelled `onwer!=ann` selects no row instead of all rows.
 */
export function parseFilter<Row extends TableRow>(
  typed: string,
  rows: readonly Row[],
  moreTextsOf: MoreTexts<Row> = () => [],
): RowFilter {
  const names = /[=＝]/.test(typed) ? namesIn(rows) : []
  const terms = Array.from(typed.match(TERM) ?? [])
  const words: string[] = []
  const conditions: Condition[] = []
  for (let term = terms.shift(); term !== undefined; term = terms.shift()) {
    const start = startOfCondition(term, names)
    if (!start) {
      words.push(term.replaceAll(QUOTES, ''))
      continue
    }
    const next = terms.findIndex((one) => startOfCondition(one, names))
    const following = next === -1 ? terms : terms.slice(0, next)
    const { values, used } = readValues(start.rest, following, storedIn(rows, start))
    terms.splice(0, used)
    conditions.push({ name: start.name, sign: start.sign, values })
  }
  const isInText = (word: string): boolean =>
    rows.some((row) => finderIn(row, moreTextsOf(row))(word))
  const isInId = (word: string): boolean => rows.some((row) => hasIdPart(row, word))
  const hostnames = hostnamesIn(words, rows, (word) => isInText(word) || isInId(word))
  if (hostnames) conditions.push({ ...HOSTNAME, values: hostnames })
  const missing = conditions.flatMap((condition) => {
    if (condition.values.length === 1) return []
    const isStored = storedIn(rows, condition)
    return condition.values.filter((value) => !isStored(value))
  })
  const plain = hostnames ? [] : words.map((word) => word.toLowerCase())
  // Words such as `db` and `dead` occur in generated ids by chance, so the texts come first.
  const idParts = plain.slice(0, PLAIN_WORDS_MAX).filter((word) => isInId(word) && !isInText(word))
  return { words: plain.filter((word) => !idParts.includes(word)), idParts, conditions, missing }
}

/** Returns the properties of the rows. Machines always have `status`, since the table shows it. */
function namesIn(rows: readonly TableRow[]): string[] {
  const names = propertyNamesOf(rows.flatMap(resourcesOf))
  return rows.some(({ type }) => type === MACHINE) ? [...names, STATUS] : names
}

function startOfCondition(
  term: string,
  names: readonly string[],
): (Pick<Condition, 'name' | 'sign'> & { readonly rest: string }) | undefined {
  const [, quotedKey = '', sign = '', rest = ''] = CONDITION.exec(term) ?? []
  const key = quotedKey.replaceAll(QUOTES, '')
  const name =
    names.find((one) => one === key) ?? names.find((one) => one.toLowerCase() === key.toLowerCase())
  if (name === undefined) return undefined
  // In `"owner=Ann Lee"`, the quote that opens the value stands before the name.
  const isOpen = (quotedKey.length - key.length) % 2 === 1
  return { name, sign, rest: isOpen ? `"${rest}` : rest }
}

/**
 * Returns the words as a list of hostnames, if two of them are hostnames, or if one is and the
 * others are many or occur in no row.
 */
function hostnamesIn(
  words: readonly string[],
  rows: readonly TableRow[],
  occurs: (word: string) => boolean,
): string[] | undefined {
  const listed = [...new Set(words.flatMap((word) => word.match(/[^,，;]+/g) ?? []))]
  if (listed.length < 2 || listed.some((word) => /[=＝]/.test(word))) return undefined
  const isHostname = storedIn(rows, HOSTNAME)
  const others = listed.filter((word) => !isHostname(word)).map((word) => word.toLowerCase())
  const found = listed.length - others.length
  if (found === 0) return undefined
  if (found > 1 || listed.length > PLAIN_WORDS_MAX) return listed
  return others.some(occurs) ? undefined : listed
}

export function filterRows<Row extends TableRow>(
  rows: readonly Row[],
  { words, idParts, conditions }: RowFilter,
  moreTextsOf: MoreTexts<Row> = () => [],
): Row[] {
  const countIn = matchCounter(conditions)
  const candidates = rows.filter(
    (row) => countIn(row) > 0 && idParts.every((part) => hasIdPart(row, part)),
  )
  if (words.length === 0) return candidates
  return candidates.filter((row) => words.every(finderIn(row, moreTextsOf(row))))
}

/** Returns a function that says whether the row has a word. */
function finderIn(row: TableRow, moreTexts: Texts): (word: string) => boolean {
  const resources = resourcesOf(row)
  const texts = [...moreTexts]
  if (row.type === MACHINE && valuesOf(row, STATUS).length === 0) texts.push(UNKNOWN)
  for (const { id, ns, properties, incomplete } of resources) {
    texts.push(ns, incomplete && 'incomplete', ...Object.values(properties))
    if (row.copies && !GENERATED_ID.test(id)) texts.push(id)
  }
  // A word has lost its quotes, and must still find a value such as `{"port":80}`.
  const text = searchedText(texts).replaceAll(QUOTES, '')
  return (word) => text.includes(word) || resources.some(({ id }) => id.toLowerCase() === word)
}

/** Only the page Machines, whose rows have `copies`, finds a part of an id. */
function hasIdPart({ copies = [] }: TableRow, word: string): boolean {
  return copies.some(({ id }) => id.toLowerCase().includes(word))
}

/** Says how a filter was understood. Empty for plain words. */
export function meaningOf({ words, idParts, conditions }: RowFilter): string {
  if (conditions.length + idParts.length === 0 && !words.some((word) => /[=＝]/.test(word)))
    return ''
  const parts = [
    ...conditions.map(conditionText),
    ...idParts.map((part) => `the id contains “${part}”`),
    ...words.map((word) => `any value contains “${word}”`),
  ]
  return `Rows where ${parts.join(', and ')}.`
}

function conditionText({ name, sign, values }: Condition): string {
  const list =
    values.length > NAMED_VALUES_MAX
      ? `one of ${values.length.toLocaleString('en-US')} values`
      : values.map((value) => (value === '' ? 'empty' : `“${value}”`)).join(' or ')
  return `${name} ${VERBS[sign] ?? 'is'} ${list}`
}
