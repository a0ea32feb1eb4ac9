/**
 * Renders rows as Markdown.
 *
 * @module
 */

import type { Compared, Figure, Row } from '../suite/scenario.ts'

const HEAD = ['measure', 'Rollcall', 'compared with', 'target', 'notes']

/** Renders a complete table, without the columns that are empty in all rows. */
export function tableOf(rows: readonly Row[]): string {
  const cells = rows.map(cellsOf)
  const isUsed = (_: string, column: number) => cells.some((row) => row[column] !== '')
  return markdownTable(
    HEAD.filter(isUsed),
    cells.map((row) => row.filter(isUsed)),
  )
}

export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  return [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n')
}

/** Renders a single row with its details, to print it when its scenario ends. */
export function lineOf(row: Row): string {
  const details = Object.entries(row.details).map(
    ([name, value]) => `${name}: ${typeof value === 'number' ? numberText(value) : value}`,
  )
  return `${cellsOf(row).filter(Boolean).join('  |  ')}\n    ${details.join('; ')}`
}

export function figureText({ value, unit }: Figure): string {
  return `${numberText(value)}${unit}`
}

/** Formats a number with at least three significant digits and thousands separators. */
export function numberText(value: number): string {
  const digits = Math.abs(value) < 10 ? 2 : Math.abs(value) < 100 ? 1 : 0
  return value.toLocaleString('en-GB', { maximumFractionDigits: digits })
}

function cellsOf(row: Row): string[] {
  const { measure, ours, compared = [], targets = [], notes = [] } = row
  return [
    measure,
    figureText(ours),
    compared.map((other) => comparedText(other, ours.unit)).join('; '),
    targets.map(({ text, isMet }) => `${text}: ${isMet ? 'met' : '**missed**'}`).join('; '),
    notes.join('; '),
  ]
}

function comparedText({ name, value, ratio }: Compared, unit: string): string {
  const times = Number.isFinite(ratio) ? `${ratio.toFixed(2)} × ` : ''
  return `${times}${name} (${figureText({ value, unit })})`
}
