/**
 * Reads CSV and TSV as spreadsheets save them.
 *
 * @module
 */

import { countText, invalidArgument } from '@rollcall/protocol'
import type { Rows } from '../row.ts'
import { splitCells, cellValue, type Cells } from './cells.ts'
import {
  propertiesAmong,
  rowFault,
  rowFromCells,
  targetsOf,
  type ColumnOptions,
  type ColumnTarget,
} from './columns.ts'
import {
  delimiterText,
  filledCount,
  findDelimiter,
  findHeader,
  parseDelimiter,
} from './table-layout.ts'

export interface TableOptions extends ColumnOptions {
  /** One character, or `tab`. By default, the delimiter is detected from the file. */
  readonly delimiter?: string | undefined
}

interface Line {
  readonly number: number
  readonly cells: readonly string[]
}

interface Table {
  readonly header: Line
  readonly body: readonly Line[]
}

/** Excel takes the delimiter from this line, and does not show it as a row. */
const SEP_LINE = /^"?sep=([^\r\n])"?[,;\t ]*(?:\r\n?|\n)/i
const TOTALS = /^(?:(?:Grand )?Totals?|TOTAL|Sum|Summe|Gesamt|Ergebnis|合计|总计):?$/

export function readTable(whole: string, options: TableOptions): Rows {
  const [sepLine = '', sep] = SEP_LINE.exec(whole) ?? []
  // DOS programs end a file with Ctrl-Z.
  const text = whole.slice(sepLine.length, whole.endsWith('\u001A') ? -1 : undefined)
  const named = options.delimiter ?? sep
  const delimiter = named === undefined ? findDelimiter(text, options) : parseDelimiter(named)
  const { rows, brokenRow, wasPadded } = splitCells(text, delimiter)
  if (brokenRow !== undefined) {
    const problem = `a cell starts with a quote that is not closed at its end. Put the cell in quotes, and double the quotes in it`
    throw rowFault(options, brokenRow + 1, problem)
  }
  const format = delimiter === '\t' ? 'tsv' : 'csv'
  return { format, ...readCells({ rows, wasPadded }, { ...options, delimiter }) }
}

/** Reads the cells of a text file or a sheet. A sheet has no `delimiter`, and rows of one width. */
export function readCells(
  { rows, wasPadded }: Omit<Cells, 'brokenRow'>,
  options: TableOptions,
): Omit<Rows, 'format'> {
  const { delimiter } = options
  const { at } = findHeader(rows, options)
  const lines = rows
    .map((cells, index) => ({ number: index + 1, cells }))
    .filter(({ cells }) => filledCount(cells) > 0)
  const [header, ...below] = lines.filter(({ number }) => number > at)
  if (header === undefined) throw invalidArgument(`${options.name} has only empty cells.`)
  const isHeader = ({ cells }: Line): boolean =>
    header.cells.every((cell, index) => cell === cells[index]?.replace(/^\uFEFF/, ''))
  const totals = isExport(header) ? undefined : below.slice(1).slice(-1).find(isTotals)
  const body = below.filter((line) => line !== totals && !isHeader(line))
  const table = { header, body }
  if (delimiter !== undefined) checkWidths(table, delimiter, options)
  const targets = tableTargets(table, options)
  const repeated = below.find(isHeader)
  const merged = body.find((line) => delimiter !== undefined && holdsRows(line, delimiter))
  const notes = [
    lines[0] !== header && `Row ${header.number} is the header; the rows above it were skipped.`,
    repeated && `Rows that repeat the header were skipped, the first in row ${repeated.number}.`,
    totals && `Row ${totals.number} has totals, and was skipped.`,
    wasPadded &&
      `Spaces around cells ${delimiter === undefined ? '' : 'without quotes '}were removed.`,
    merged &&
      `A cell in row ${merged.number} has lines that look like rows. Check that its quotes are intended.`,
  ]
  return {
    columns: propertiesAmong(targets),
    rows: table.body.map(({ number, cells }) =>
      rowFromCells(number, targets, cells.map(cellValue)),
    ),
    notes: notes.filter((note) => typeof note === 'string'),
  }
}

function isExport({ cells }: Line): boolean {
  return cells[0] === 'id' && cells[1] === 'ns'
}

function isTotals({ cells }: Line): boolean {
  const [label = '', ...sums] = cells.filter((cell) => cell !== '')
  return TOTALS.test(label) && sums.length > 0 && sums.every((sum) => /^[^\p{L}]+$/u.test(sum))
}

/**
 * Throws if a row has a different number of cells than the header. Such a row may have its values
 * in the wrong columns, even if its last cells are empty. The exception is a table whose rows all
 * have the same width, and differ from the header only by trailing delimiters.
 */
function checkWidths({ header, body }: Table, delimiter: string, options: TableOptions): void {
  const widthOf = ({ cells }: Line): number => cells.findLastIndex((cell) => cell !== '') + 1
  const named = widthOf(header)
  const common = body[0]?.cells.length ?? 0
  const differsByTrailingDelimiters =
    common >= named && body.every((line) => line.cells.length === common && widthOf(line) <= named)
  if (differsByTrailingDelimiters) return
  const { length } = header.cells
  const odd = body.find(({ cells }) => cells.length !== length)
  if (odd === undefined) return
  const count = odd.cells.length
  const shown = delimiterText(delimiter)
  const advice =
    count > length
      ? `Put values that contain ${shown} in quotes`
      : `Add a ${shown} for each empty cell, or remove the row if it is not a resource`
  const problem = `it has ${countText(count, 'cell')}, but the header in row ${header.number} has ${length}. ${advice}. If the delimiter is not ${shown}, name it with --delimiter`
  throw rowFault(options, odd.number, problem)
}

function tableTargets({ header, body }: Table, options: TableOptions): ColumnTarget[] {
  const isExact = isExport(header)
  const columns = header.cells.map((cell, at) => {
    const text = cellValue(cell) ?? ''
    return { header: isExact ? text : text.trim(), position: `#${at + 1}`, isExact }
  })
  const targets = targetsOf(columns, options)
  columns.forEach(({ position }, at) => {
    const target = targets[at] ?? ''
    const advice = `Name it with --map "${position}=NAME", or drop it with --map "${position}="`
    const first = targets.indexOf(target)
    if (target !== '' && first < at) {
      const problem = `the columns ${first + 1} and ${at + 1} are both "${target}". The second needs another name. ${advice}`
      throw rowFault(options, header.number, problem)
    }
    const isUnnamed = target === '' && columns[at]?.header === ''
    if (!isUnnamed || options.columns?.[position] !== undefined) return
    const used = body.find(({ cells }) => (cells[at] ?? '') !== '')
    if (used) {
      throw rowFault(options, used.number, `column ${at + 1} has a value, but no header. ${advice}`)
    }
  })
  return targets
}

/**
 * Detects a cell that seems to contain whole rows. Two stray quotes in one column are valid CSV,
 * and turn all rows between them into one cell.
 */
function holdsRows({ cells }: Line, delimiter: string): boolean {
  return cells.some((cell) => {
    if (cells.length < 2 || !cell.includes('\n')) return false
    const breaks = cell.split('\n').length - 1
    return cell.split(delimiter).length - 1 === breaks * (cells.length - 1)
  })
}
