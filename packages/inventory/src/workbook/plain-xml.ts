/**
 * Normalizes the XML of a workbook to the form that spreadsheet programs write, since
 * `read-excel-file` and our patterns understand no other form. Pure.
 *
 * @module
 */

import { indexesOf, valueOf } from './sheet-markup.ts'

/** An unterminated CDATA section or comment matches to the end, so the search stays linear. */
const CDATA_OR_COMMENT = /<!\[CDATA\[([^]*?)(?:\]\]>|$)|<!--[^]*?(?:-->|$)/g
const ROW_OR_CELL = /<((?:\w+:)?(row|c))(?=[\s/>])([^<>]*)/g
const LETTERS = 26

/** Replaces each CDATA section with its escaped text, and removes comments. */
export function withoutCdata(xml: string): string {
  return xml.replaceAll(CDATA_OR_COMMENT, (_, text: string = '') =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
  )
}

/** Gives each row and cell its address `r`. One that has none follows the previous one. */
export function withAddresses(sheet: string): string {
  let [row, column] = [0, 0]
  return sheet.replaceAll(ROW_OR_CELL, (tag, ...[name, kind, attributes = '']: string[]) => {
    const given = valueOf(attributes, 'r')
    if (kind === 'row') [row, column] = [Number(given) || row + 1, 0]
    else column = given === '' ? column + 1 : indexesOf(given)[1] + 1
    if (given !== '') return tag
    return `<${name} r="${kind === 'row' ? '' : lettersOf(column)}${row}"${attributes}`
  })
}

/** The column 1 is `A`, and 27 is `AA`. */
function lettersOf(column: number): string {
  if (column === 0) return ''
  const last = (column - 1) % LETTERS
  return lettersOf((column - 1 - last) / LETTERS) + (last + 10).toString(36).toUpperCase()
}
