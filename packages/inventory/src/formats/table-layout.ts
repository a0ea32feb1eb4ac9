/**
 * Finds the delimiter and the header of a table.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { splitCells, type Cells } from './cells.ts'
import { folded, type ColumnOptions } from './columns.ts'

export interface Header {
  /** The index of its row; -1 if all rows are empty. */
  readonly at: number
  /**
   * True if the row contains a known property name, `id`, `ns`, or a column that the user has
   * mapped.
   */
  readonly isKnown: boolean
}

const DELIMITERS: readonly string[] = [',', ';', '\t', '|']
const SAMPLE_CHARACTERS = 128 * 1_024
const SAMPLE_ROWS = 50

export function filledCount(row: readonly string[]): number {
  return row.reduce((count, cell) => (cell === '' ? count : count + 1), 0)
}

/**
 * Finds the header row. A row above it is skipped as a title only if it has few filled cells, so
 * that no data is skipped.
 */
export function findHeader(rows: Cells['rows'], options: ColumnOptions): Header {
  const given = [...(options.known ?? []), ...Object.keys(options.columns ?? {})]
  const names = new Set(['id', 'ns', ...given].map(folded))
  const first = rows.findIndex((row) => filledCount(row) > 0)
  if (first === -1) return { at: -1, isKnown: false }
  const sample = rows.slice(first, first + SAMPLE_ROWS)
  const counts = sample.map(filledCount)
  const widest = Math.max(...counts)
  const known = sample.findIndex((row, at) => {
    const count = filledCount(row)
    const isBelowTitles = counts.slice(0, at).every((above) => above < Math.max(count, 2))
    return isBelowTitles && row.some((cell) => names.has(folded(cell)))
  })
  if (known !== -1) return { at: first + known, isKnown: true }
  return { at: first + counts.findIndex((count) => count * 2 > widest), isKnown: false }
}

/** Detects the delimiter. Throws `invalid_argument` if two delimiters fit equally well. */
export function findDelimiter(text: string, options: ColumnOptions): string {
  const exported = /^id([,\t])ns\1/.exec(text)?.[1]
  if (exported !== undefined) return exported
  const sample = text.slice(0, SAMPLE_CHARACTERS)
  const fits = DELIMITERS.map((delimiter) => {
    const all = splitCells(sample, delimiter).rows
    const rows = sample.length < text.length && all.length > 1 ? all.slice(0, -1) : all
    const { at, isKnown } = findHeader(rows, options)
    const width = rows[at]?.length ?? 0
    const isEven = rows.slice(at).every((row) => row.length === width || filledCount(row) === 0)
    const isTable = width > 1 && isEven
    return { delimiter, isTable, rank: (isKnown ? 4 : 0) + (width > 1 ? 2 : 0) + (isTable ? 1 : 0) }
  })
  const [best, second] = fits.toSorted((left, right) => right.rank - left.rank)
  if (best?.isTable === true && best.rank === second?.rank) {
    const [one, other] = [best, second].map(({ delimiter }) => delimiterText(delimiter))
    throw invalidArgument(
      `${options.name} can be split at ${one} or at ${other}. Choose one, such as --delimiter ${one}.`,
    )
  }
  return best?.delimiter ?? ','
}

/** Accepts one character, `tab` or `\t`. */
export function parseDelimiter(text: string): string {
  if (/^(?:tab|\\t)$/i.test(text)) return '\t'
  if (/^[\t !#-/:-@[-`{-~]$/.test(text)) return text
  throw invalidArgument(`"${text}" cannot be a delimiter. Use one character, such as ";", or tab.`)
}

export function delimiterText(delimiter: string): string {
  return delimiter === '\t' ? 'tab' : `"${delimiter}"`
}
