/**
 * Lays out a table, in time that is linear in its size.
 *
 * A table that is wider than the terminal gives up, in this order: columns without any value, the
 * middle of long texts, and the columns on the right. Numbers and times are never shortened, and
 * sentences in the last column continue on the next line.
 *
 * @module
 */

import { shortened, textWidth, wrapped } from './text-width.ts'

interface Column {
  /** The heading, then a cell for each row. */
  readonly cells: readonly string[]
  readonly width: number
  readonly minWidth: number
  readonly wraps: boolean
}

const GAP = 2
/** In a pipe, one huge cell must not pad all other rows to its size. */
const PADDED_MAX_WIDTH = 256
const SHORTENED_MIN_WIDTH = 16
const WRAPPED_MIN_WIDTH = 24
const NUMBER_OR_TIME = /^[\d :TZ-]{0,20}$/
const SEE_ALL = 'To see everything, add "| cat".'

/** The first row has the headings. Without `maxWidth`, each row is one line with all of its text. */
export function layOut(rows: readonly (readonly string[])[], maxWidth?: number): string[] {
  const all = (rows[0] ?? []).map((_, at) => columnOf(rows, at))
  if (maxWidth === undefined || totalWidth(all, Infinity) <= maxWidth) {
    const padded = all.map(({ width }) => Math.min(width, maxWidth ?? PADDED_MAX_WIDTH))
    return rows.map((cells) => lineOf(cells, padded))
  }
  const filled = all.filter(({ cells }, at) => at === 0 || cells.slice(1).some(hasValue))
  const shown = [...filled]
  while (shown.length > 1 && totalWidth(shown, 0) > maxWidth) shown.pop()
  let cap = maxWidth
  while (cap > 0 && totalWidth(shown, cap) > maxWidth) cap -= 1
  const widths = shown.map((column) => Math.min(cappedWidth(column, cap), maxWidth))
  const isShortened = shown.some(({ width, wraps }, at) => !wraps && width > (widths[at] ?? 0))
  const omitted = filled.slice(shown.length).map(({ cells }) => cells[0])
  const notes = [
    ...(omitted.length > 0 ? [`No room for ${omitted.join(', ')}.`] : []),
    ...(omitted.length > 0 || isShortened ? [SEE_ALL] : []),
  ]
  return [
    ...rows.flatMap((_, row) => fittedLines(shown, row, widths)),
    ...wrapped(notes.join(' '), maxWidth),
  ]
}

function columnOf(rows: readonly (readonly string[])[], at: number): Column {
  const cells = rows.map((row) => row[at] ?? '')
  const [heading = '', ...values] = cells
  const width = cells.reduce((most, cell) => Math.max(most, textWidth(cell)), 0)
  const isLast = at === (rows[0]?.length ?? 0) - 1
  const wraps = isLast && values.some((value) => value.includes(' '))
  const isExact = values.every((value) => NUMBER_OR_TIME.test(value))
  const least = Math.max(wraps ? WRAPPED_MIN_WIDTH : SHORTENED_MIN_WIDTH, heading.length)
  return { cells, width, minWidth: isExact ? width : Math.min(width, least), wraps }
}

function hasValue(cell: string): boolean {
  return cell !== '' && cell !== '-'
}

function cappedWidth({ width, minWidth }: Column, cap: number): number {
  return Math.max(minWidth, Math.min(width, cap))
}

function totalWidth(columns: readonly Column[], cap: number): number {
  return columns.reduce((sum, column) => sum + cappedWidth(column, cap) + GAP, -GAP)
}

function fittedLines(columns: readonly Column[], row: number, widths: readonly number[]): string[] {
  const parts = columns.map(({ cells, wraps }, at) => {
    const [cell, width] = [cells[row] ?? '', widths[at] ?? 0]
    return wraps && textWidth(cell) > width ? wrapped(cell, width) : [shortened(cell, width)]
  })
  return (parts.at(-1) ?? []).map((_, line) => {
    const cells = parts.map((lines) => lines[line] ?? '')
    return lineOf(cells, widths)
  })
}

function lineOf(cells: readonly string[], widths: readonly number[]): string {
  const padded = cells.map((cell, at) => {
    return cell + ' '.repeat(Math.max((widths[at] ?? 0) - textWidth(cell), 0) + GAP)
  })
  return padded.join('').trimEnd()
}
