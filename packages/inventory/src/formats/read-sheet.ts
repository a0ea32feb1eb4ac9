/**
 * Reads the table on one sheet of a workbook.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Rows } from '../row.ts'
import type { CellRange, Sheet, Workbook } from '../workbook/workbook.ts'
import { folded } from './columns.ts'
import { readCells, type TableOptions } from './read-table.ts'
import { filledCount, findHeader } from './table-layout.ts'

export interface SheetOptions extends TableOptions {
  /** The name of a sheet. Default: the only visible sheet with values, or with a known column. */
  readonly sheet?: string | undefined
}

export function readSheet(workbook: Workbook, options: SheetOptions): Rows {
  const [sheet, ...others] = chosenSheet(workbook, options)
  const rows = sheet.rows.map((row) => row.map((cell) => cell.trim()))
  const wasPadded = sheet.rows.some((row) => row.some((cell) => cell !== cell.trim()))
  const merges = sheet.merges.filter(({ top, left }) => Boolean(rows[top]?.[left]))
  for (const { top, left, bottom } of merges) {
    const value = rows[top]?.[left] ?? ''
    for (const row of rows.slice(top + 1, bottom + 1)) row[left] = value
  }
  const header = joinHeader(rows, merges, options)
  const notes = clearHeadings(rows, header, merges)
  if (others.length > 0)
    notes.push(
      `Only the sheet "${sheet.name}" was read, and not ${namesOf(others)}. Choose another with --sheet.`,
    )
  const table = readCells({ rows, wasPadded }, { ...options, delimiter: undefined })
  return { ...table, format: 'xlsx', notes: [...table.notes, ...notes, ...sheet.notes] }
}

function namesOf(sheets: readonly Sheet[]): string {
  return sheets.map(({ name }) => `"${name}"`).join(', ')
}

/** Returns the sheet to read, followed by the sheets that the user might have meant instead. */
function chosenSheet({ sheets }: Workbook, options: SheetOptions): [Sheet, ...Sheet[]] {
  const { name, sheet: wanted } = options
  if (wanted !== undefined) {
    const found = sheets.find((one) => folded(one.name) === folded(wanted))
    if (found) return [found]
    throw invalidArgument(`${name} has no sheet "${wanted}". It has ${namesOf(sheets)}.`)
  }
  const filled = sheets.filter(({ rows }) => rows.some((row) => filledCount(row) > 0))
  const visible = filled.filter(({ isHidden }) => !isHidden)
  const candidates = visible.length > 0 ? visible : filled
  const [only, second] = candidates
  if (!only) throw invalidArgument(`${name} has only empty cells.`)
  if (!second) return [only]
  const [table, rival] = candidates.filter(({ rows }) => findHeader(rows, options).isKnown)
  if (table && !rival) return [table, ...candidates.filter((one) => one !== table)]
  throw invalidArgument(
    `${name} has several sheets: ${namesOf(candidates)}. Choose one with --sheet.`,
  )
}

/**
 * Returns the index of the header row. A header may be two rows high, with "Network" above "IP" and
 * "MAC", and its other cells merged downwards. Then the lowest name in each column counts.
 */
function joinHeader(rows: string[][], merges: readonly CellRange[], options: SheetOptions): number {
  const { at } = findHeader(rows, options)
  const last = merges
    .filter(({ top }) => top === at)
    .reduce((lowest, { bottom }) => Math.max(lowest, Math.min(bottom, rows.length - 1)), at)
  for (let index = at; index < last; index++) {
    const [upper = [], lower = []] = [rows[index], rows[index + 1]]
    rows[index + 1] = lower.map((cell, column) => cell || (upper[column] ?? ''))
    upper.fill('')
  }
  return last
}

/** Empties the rows that are one cell across the whole table. Returns notes on the merged cells. */
function clearHeadings(rows: string[][], header: number, merges: readonly CellRange[]): string[] {
  const names = rows[header] ?? []
  const first = names.findIndex((cell) => cell !== '')
  const last = names.findLastIndex((cell) => cell !== '')
  const below = merges.filter(({ top }) => top > header).toSorted((a, b) => a.top - b.top)
  const isWide = ({ left, right }: CellRange): boolean =>
    filledCount(names.slice(left, right + 1)) > 1
  const isHeading = (one: CellRange): boolean =>
    isWide(one) && one.left <= first && one.right >= last
  const headings = below.filter(isHeading)
  for (const { top, bottom } of headings)
    for (const row of rows.slice(top, bottom + 1)) row.fill('')
  const [heading] = headings
  const wide = below.find((one) => isWide(one) && !isHeading(one))
  const high = below.find((one) => one.bottom > one.top && !isHeading(one))
  const notes = [
    heading &&
      `Rows that are merged across the whole table were skipped as headings, the first in row ${heading.top + 1}.`,
    high &&
      `Cells that are merged across rows give their value to each row, the first in row ${high.top + 1}.`,
    wide &&
      `Cells that are merged across columns give their value only to the first column, the first in row ${wide.top + 1}.`,
  ]
  return notes.filter((note) => note !== undefined)
}
