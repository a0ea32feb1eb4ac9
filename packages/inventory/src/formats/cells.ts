/**
 * Splits CSV into cells, and protects values from a spreadsheet that would run them as formulas.
 *
 * @module
 */

import Papa from 'papaparse'

export interface Cells {
  /** Includes empty rows, so that an index is the row of a spreadsheet minus one. */
  readonly rows: readonly (readonly string[])[]
  /** The index of the first row in which a quote is not closed at the end of its cell. */
  readonly brokenRow: number | undefined
  readonly wasPadded: boolean
}

/** A formula or an empty value, also after apostrophes, so that the guard can be undone. */
const NEEDS_GUARD = /^'*(?:\s*[=+\-@＝＋－＠]|[\t\r\n]|$)/
/** How programs keep a spreadsheet from reading `007` as a number. */
const TEXT_FORMULA = /^="([^"]*(?:""[^"]*)*)"$/

export function cellOf(value: string): string {
  return NEEDS_GUARD.test(value) ? `'${value}` : value
}

/** Undoes `cellOf`. An empty cell has no value. */
export function cellValue(cell: string): string | undefined {
  if (cell === '') return undefined
  if (cell[0] === "'") return NEEDS_GUARD.test(cell) ? cell.slice(1) : cell
  const text = cell[0] === '=' ? TEXT_FORMULA.exec(cell)?.[1] : undefined
  if (text === undefined) return cell
  return text === '' ? undefined : text.replaceAll('""', '"')
}

export function splitCells(text: string, delimiter: string): Cells {
  // The parser takes one kind of line end, and does not say which cells had quotes. So line ends
  // and padding are cleaned first, outside quotes.
  const edge = `[\\u{${delimiter.codePointAt(0)?.toString(16)}}\\r\\n]`
  const space = delimiter === ' ' ? '\\u00a0' : '[ \\u00a0]'
  const quoted = '"[^"]*(?:""[^"]*)*"'
  const parts = [
    `(?<=^|${edge})(?:${space}*(${quoted})|${space}+)`,
    `(?<!${space})${space}+(?=${edge}|$)`,
    '\\r\\n?',
  ]
  let wasPadded = false
  const clean = text.replaceAll(new RegExp(parts.join('|'), 'gu'), (all, cell?: string) => {
    if (cell !== undefined) return cell
    if (all[0] === '\r') return '\n'
    wasPadded = true
    return ''
  })
  const { data, errors } = Papa.parse<string[]>(clean, { delimiter, newline: '\n' })
  return { rows: data, brokenRow: errors[0]?.row, wasPadded }
}

/** Starts with a byte-order mark, without which Excel does not read UTF-8. */
export function joinCells(rows: string[][], delimiter: string): string {
  // A spreadsheet may split at another delimiter, and a reader may trim what has no quotes.
  const quotes = (cell: string): boolean => /[,;\t]|^\s|\s$/.test(cell)
  return `\uFEFF${Papa.unparse(rows, { delimiter, newline: '\r\n', quotes })}\r\n`
}
