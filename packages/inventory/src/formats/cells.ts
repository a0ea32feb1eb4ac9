/**
 * Splits and joins CSV, and escapes values that a spreadsheet would run as formulas.
 *
 * @module
 */

import Papa from 'papaparse'

export interface Cells {
  /** Includes empty rows, so that a row's index is its spreadsheet row number minus one. */
  readonly rows: readonly (readonly string[])[]
  /** The index of the first row in which a quote is not closed at the end of its cell. */
  readonly brokenRow: number | undefined
  readonly wasPadded: boolean
}

/**
 * Matches values that get a leading apostrophe: formulas and empty values. It also matches them
 * after existing apostrophes, so that the escaping can be reversed.
 */
const NEEDS_GUARD = /^'*(?:\s*[=+\-@＝＋－＠]|[\t\r\n]|$)/
/** Matches `="007"`, which programs write to keep a spreadsheet from reading `007` as a number. */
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
  // The parser accepts only one kind of line ending, and does not report which cells were quoted.
  // So first normalise line endings and remove padding, outside quotes only.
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

/** Returns the CSV text. It starts with a byte-order mark, which Excel needs to recognise UTF-8. */
export function joinCells(rows: string[][], delimiter: string): string {
  // Also quote cells that contain another common delimiter, at which a spreadsheet may split, and
  // cells with outer whitespace, which a reader may trim.
  const quotes = (cell: string): boolean => /[,;\t]|^\s|\s$/.test(cell)
  return `\uFEFF${Papa.unparse(rows, { delimiter, newline: '\r\n', quotes })}\r\n`
}
