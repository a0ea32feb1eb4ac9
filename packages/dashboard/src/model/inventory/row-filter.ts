/**
 * The filter of a list of resources: words, conditions such as `rack=r7`, or a list of hostnames.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'
import { searchedText, type Texts } from '../filter.ts'
import { MACHINE } from '../tree.ts'
import { STATUS, UNKNOWN } from './columns.ts'
import {
  QUOTES,
  readValues,
  resourceMatcher,
  SEPARATOR,
  storedIn,
  type Condition,
} from './conditions.ts'
import { AGENT_SILENT, NO_AGENT } from './machine-rows.ts'
import { propertyNamesOf, resourcesOf, valuesOf, type TableRow } from './rows.ts'

export interface RowFilter {
  /** The terms that are not conditions, in lowercase. */
  readonly words: readonly string[]
  /** The words that occur only within the generated ids of machines, in lowercase. */
  readonly idParts: readonly string[]
  readonly conditions: readonly Condition[]
  /** The values of conditions that no row has. */
  readonly missing: readonly string[]
  /** A warning for each word that directly follows a `!=` condition, and is not excluded by it. */
  readonly cautions: readonly string[]
}

type Terms = Pick<RowFilter, 'words' | 'conditions' | 'cautions'>
type ConditionStart = Pick<Condition, 'name' | 'sign'> & { readonly rest: string }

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
/** Shorter words occur in generated ids by chance. */
const ID_PART_MIN_LENGTH = 8
const GENERATED_ID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
/** The explanation of a filter only counts the values of a longer list. */
const NAMED_VALUES_MAX = 5
/** A filter with more words is a pasted list. Searching all rows for each word would be slow. */
const PLAIN_WORDS_MAX = 20
/** `web-1 dead` is a search, even if no machine is dead. */
const STATE_WORDS: ReadonlySet<string> = new Set([
  'online',
  'offline',
  'dead',
  'failing',
  'incomplete',
  UNKNOWN,
  NO_AGENT,
  AGENT_SILENT,
  'agent',
  'silent',
])

/**
 * Parses a filter. A term is a condition only if it starts with a property of one of the `rows`. So
 * a misspelled `onwer!=ann` selects no row instead of all rows.
 *
 * The literal reading, in which each term stands for itself, applies if it finds a row. Otherwise
 * terms may join into values with spaces, lists of values, and a list of hostnames.
 */
export function parseFilter<Row extends TableRow>(
  typed: string,
  rows: readonly Row[],
  moreTextsOf: MoreTexts<Row> = () => [],
): RowFilter {
  const isInText = (word: string): boolean =>
    rows.some((row) => finderIn(row, moreTextsOf(row))(word))
  const isInId = (word: string): boolean =>
    !STATE_WORDS.has(word) && rows.some((row) => hasIdPart(row, word))
  const filterOf = ({ words, conditions, cautions }: Terms): RowFilter => {
    const missing = conditions.flatMap((condition) => {
      const isStored = storedIn(rows, condition)
      return condition.values.filter((value) => value !== '' && !isStored(value))
    })
    const all = words.map((word) => word.toLowerCase())
    // Words such as `db` occur in generated ids by chance, so the texts come first.
    const idParts = all.slice(0, PLAIN_WORDS_MAX).filter((word) => isInId(word) && !isInText(word))
    const plain = all.filter((word) => !idParts.includes(word))
    return { words: plain, idParts, conditions, missing, cautions }
  }
  const literal = filterOf(readTerms(typed, rows, 'literal'))
  if (!/\s/.test(typed.trim()) && !SEPARATOR.test(typed)) return literal
  const isOverlapping = extendsHostname(literal.words, rows)
  if (!isOverlapping && filterRows(rows, literal, moreTextsOf).length > 0) return literal
  const terms = readTerms(typed, rows, 'joined')
  const values = hostnamesIn(terms.words, rows, (word) => isInText(word) || isInId(word))
  if (!values) return filterOf(terms)
  return filterOf({
    ...terms,
    words: [],
    conditions: [...terms.conditions, { ...HOSTNAME, values }],
  })
}

/** A `!=` condition is never literal, since `owner!=Ann Lee` would then find exactly her rows. */
function readTerms(typed: string, rows: readonly TableRow[], mode: 'literal' | 'joined'): Terms {
  const names = /[=＝]/.test(typed) ? namesIn(rows) : []
  const terms = Array.from(typed.match(TERM) ?? [])
  const words: string[] = []
  const conditions: Condition[] = []
  const cautions: string[] = []
  for (let term = terms.shift(); term !== undefined; term = terms.shift()) {
    const start = startOfCondition(term, names)
    if (!start) {
      words.push(term.replaceAll(QUOTES, ''))
      continue
    }
    const { name, sign, rest } = start
    if (mode === 'literal' && sign !== '!') {
      conditions.push({ name, sign, values: [rest.replaceAll(QUOTES, '')] })
      continue
    }
    const next = terms.findIndex((one) => startOfCondition(one, names))
    const following = next === -1 ? terms : terms.slice(0, next)
    const { values, used } = valuesAfter(start, following, rows)
    const word = following[used]?.replaceAll(QUOTES, '')
    if (sign === '!' && word) cautions.push(cautionOf(name, values.at(-1) ?? '', word))
    terms.splice(0, used)
    conditions.push({ name, sign, values })
  }
  return { words, conditions, cautions }
}

/**
 * Reads the values of a condition. If no row has the last value of a `!=` condition, that value also
 * takes the next words that belong to longer values of the property, such as a surname.
 */
function valuesAfter(
  start: ConditionStart,
  following: readonly string[],
  rows: readonly TableRow[],
): ReturnType<typeof readValues> {
  const isStored = storedIn(rows, start)
  const { values, used } = readValues(start.rest, following, isStored)
  const last = values.at(-1) ?? ''
  const isQuoted = /["“”]$/.test(following[used - 1] ?? start.rest)
  if (start.sign !== '!' || last === '' || isQuoted || isStored(last)) return { values, used }
  const isPart = storedIn(rows, { ...start, sign: '*' })
  const rest = following.slice(used)
  const end = rest.findIndex((word) => !isPart(` ${word}`) && !isPart(`${word} `))
  const more = end === -1 ? rest : rest.slice(0, end)
  return { values: [...values.slice(0, -1), [last, ...more].join(' ')], used: used + more.length }
}

function cautionOf(name: string, value: string, word: string): string {
  const joined = `${name}!="${`${value} ${word}`.trim()}"`
  const list = value && ` For two values, write ${name}!="${value}","${word}".`
  return `The filter searches for “${word}”, and does not exclude it. For one value, write ${joined}.${list}`
}

/** Returns the properties of the rows. Machines always have `status`, since the table shows it. */
function namesIn(rows: readonly TableRow[]): string[] {
  const names = propertyNamesOf(rows.flatMap(resourcesOf))
  return rows.some(({ type }) => type === MACHINE) ? [...names, STATUS] : names
}

function startOfCondition(term: string, names: readonly string[]): ConditionStart | undefined {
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
 * Returns whether a hostname among the words is part of another word, as in `web-1 web-10`. Such a
 * word would add nothing to a search, so the words are a list.
 */
function extendsHostname(words: readonly string[], rows: readonly TableRow[]): boolean {
  if (words.length < 2 || words.length > PLAIN_WORDS_MAX) return false
  const parts = words.filter((word) => words.some((one) => one !== word && one.includes(word)))
  return parts.some(storedIn(rows, HOSTNAME))
}

/**
 * Returns the words as a list of hostnames, if they have separators or are many, if two of them are
 * hostnames, or if those that are not hostnames occur in no row.
 */
function hostnamesIn(
  words: readonly string[],
  rows: readonly TableRow[],
  occurs: (word: string) => boolean,
): string[] | undefined {
  const listed = [...new Set(words.flatMap((word) => word.split(SEPARATOR)).filter(Boolean))]
  if (listed.length < 2 || listed.some((word) => /[=＝]/.test(word))) return undefined
  const isHostname = storedIn(rows, HOSTNAME)
  const others = listed.filter((word) => !isHostname(word)).map((word) => word.toLowerCase())
  const found = listed.length - others.length
  if (found === 0 && !rows.some(({ type }) => type === MACHINE)) return undefined
  const isList =
    found > 1 ||
    listed.length > PLAIN_WORDS_MAX ||
    words.some((word) => SEPARATOR.test(word)) ||
    extendsHostname(listed, rows) ||
    !others.some((word) => STATE_WORDS.has(word) || occurs(word))
  return isList ? listed : undefined
}

/**
 * Turns pasted lines into a condition on the hostname, or into the values of the condition that
 * `before` has begun. Returns undefined for any other text.
 */
export function pastedList(pasted: string, before: string): string | undefined {
  if (!/[\r\n]/.test(pasted.trim()) || /[=＝]/.test(pasted)) return undefined
  const lines = pasted.split(/[\r\n]/).flatMap((line) => line.trim() || [])
  if (/[=＝](?:\S*[,;，；、])?$/.test(before))
    return lines.map((line) => (/\s/.test(line) ? `"${line}"` : line)).join(',')
  const hostnames = lines.flatMap((line) => line.split(/\s/).filter(Boolean))
  return `${/\S$/.test(before) ? ' ' : ''}${HOSTNAME.name}=${hostnames.join(',')}`
}

export function filterRows<Row extends TableRow>(
  rows: readonly Row[],
  { words, idParts, conditions }: RowFilter,
  moreTextsOf: MoreTexts<Row> = () => [],
): Row[] {
  const matchesIn = resourceMatcher(conditions)
  const candidates = rows.filter(
    (row) => matchesIn(row).length > 0 && idParts.every((part) => hasIdPart(row, part)),
  )
  if (words.length === 0) return candidates
  return candidates.filter((row) => words.every(finderIn(row, moreTextsOf(row))))
}

/**
 * Returns the resources through which the listed `rows` match, for an action. If no
 * single resource of a machine has all words, these are its resources with the most words.
 */
export function matchingResources<Row extends TableRow>(
  rows: readonly Row[],
  { words, idParts, conditions }: RowFilter,
  moreTextsOf: MoreTexts<Row> = () => [],
): Resource[] {
  const matchesIn = resourceMatcher(conditions)
  return rows.flatMap((row) => {
    const matches = matchesIn(row)
    if (matches.length < 2) return matches
    const scores = matches.map((copy) => {
      const alone = { ...row, copies: [copy] }
      const found = words.filter(finderIn(alone, moreTextsOf(row)))
      return found.length + idParts.filter((part) => hasIdPart(alone, part)).length
    })
    const best = Math.max(...scores)
    return matches.filter((_, at) => scores[at] === best)
  })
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
  return (word) =>
    text.includes(word) || resources.some(({ id }) => matchesId(id.toLowerCase(), word))
}

function matchesId(id: string, word: string): boolean {
  return word.length < ID_PART_MIN_LENGTH ? id === word : id.includes(word)
}

/** Only the page Machines, whose rows have `copies`, finds a short part of an id. */
function hasIdPart({ copies = [] }: TableRow, word: string): boolean {
  return copies.some(({ id }) => id.toLowerCase().includes(word))
}

/** Says how a filter was understood. Empty for a single plain word. */
export function meaningOf({ words, idParts, conditions }: RowFilter): string {
  const isPlain =
    words.length < 2 && !words.some((word) => /[=＝]/.test(word) || SEPARATOR.test(word))
  if (conditions.length + idParts.length === 0 && isPlain) return ''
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
