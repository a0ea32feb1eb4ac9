import { expect, test } from 'vitest'
import type { CellRange, Sheet } from '../workbook/workbook.ts'
import { readSheet, type SheetOptions } from './read-sheet.ts'

/** Each row is written as cells between bars. */
const sheetOf = (name: string, rows: readonly string[], more: Partial<Sheet> = {}): Sheet => ({
  name,
  isHidden: false,
  rows: rows.map((row) => row.split('|')),
  merges: [],
  notes: [],
  ...more,
})

/** Takes a range such as `A1:B2`. */
function rangeOf(text: string): CellRange {
  const [left = 0, top = 0, , right = 0, bottom = 0] = Array.from(text, (character) =>
    character >= 'A' ? character.charCodeAt(0) - 65 : Number(character) - 1,
  )
  return { top, left, bottom, right }
}

function read(sheets: readonly Sheet[], options: Partial<SheetOptions> = {}) {
  const { rows, notes, format } = readSheet(
    { sheets },
    { name: 'The file', known: ['hostname'], ...options },
  )
  return { rows: rows.map(({ properties }) => properties), notes, format }
}

const readMerged = (rows: readonly string[], ranges: readonly string[]) =>
  read([sheetOf('S', rows, { merges: ranges.map(rangeOf) })])

const MACHINES = sheetOf('Machines', ['hostname', 'a'])
const SPARES = sheetOf('Spares', ['hostname', 'b'])
const HELP = sheetOf('Help', ['Ask', 'Ann'])
const EMPTY = sheetOf('Empty', ['|', '|'])

test.each([
  ['the only sheet with values', [EMPTY, MACHINES]],
  ['the only visible sheet', [{ ...SPARES, isHidden: true }, MACHINES]],
  ['a hidden sheet if no other has values', [EMPTY, { ...MACHINES, isHidden: true }]],
])('reads %s without a warning', (_, sheets) => {
  expect(read(sheets)).toEqual({ rows: [{ hostname: 'a' }], notes: [], format: 'xlsx' })
})

test('reads the only sheet with a known column, and names the others', () => {
  expect(read([HELP, MACHINES])).toMatchObject({
    rows: [{ hostname: 'a' }],
    notes: ['Only the sheet "Machines" was read, and not "Help". Choose another with --sheet.'],
  })
})

test('reads the named sheet in any letter case, and the only sheet even without a known column', () => {
  expect(read([MACHINES, SPARES], { sheet: 'SPARES' }).rows).toEqual([{ hostname: 'b' }])
  expect(read([HELP]).rows).toEqual([{ Ask: 'Ann' }])
})

test('refuses a workbook in which no single sheet is the table', () => {
  expect(() => read([MACHINES, SPARES])).toThrow('several sheets: "Machines", "Spares"')
  expect(() => read([HELP, HELP])).toThrow('several sheets')
  expect(() => read([EMPTY])).toThrow('only empty cells')
  expect(() => read([HELP], { sheet: 'x' })).toThrow('no sheet "x". It has "Help".')
})

test('removes spaces around cells, and passes on the warnings of the sheet', () => {
  expect(read([sheetOf('S', ['hostname|u', ' a|1'], { notes: ['Lost.'] })])).toMatchObject({
    rows: [{ hostname: 'a', u: '1' }],
    notes: ['Spaces around cells were removed.', 'Lost.'],
  })
})

test('takes the lowest names of a header that is two rows high', () => {
  const rows = ['hostname|Network|', '|ip|mac', 'a|1|2', 'b|3|4']

  expect(readMerged(rows, ['A1:A2', 'B1:C1'])).toMatchObject({
    rows: [
      { hostname: 'a', ip: '1', mac: '2' },
      { hostname: 'b', ip: '3', mac: '4' },
    ],
    notes: [],
  })
})

test('keeps a name that is only in the upper row of the header', () => {
  expect(readMerged(['hostname|rack', '|', 'a|r1'], ['A1:A2']).rows).toEqual([
    { hostname: 'a', rack: 'r1' },
  ])
})

test('gives a cell that is merged across rows to exactly these rows', () => {
  const rows = ['hostname|rack', 'a|r1', 'b|', 'c|', 'd|r2', 'e|', 'f|', 'g|']

  const merged = readMerged(rows, ['B5:B6', 'B2:B3', 'B7:B8'])

  expect(merged.rows.map(({ rack = '' }) => rack)).toEqual(['r1', 'r1', '', 'r2', 'r2', '', ''])
  expect(merged.notes).toEqual([expect.stringMatching(/across rows.* row 2\.$/)])
})

test('skips a cell across the whole table as a heading', () => {
  expect(readMerged(['|hostname|u|', '|East||', '|||', '|a|1|'], ['B2:C3'])).toMatchObject({
    rows: [{ hostname: 'a', u: '1' }],
    notes: [expect.stringMatching(/headings, the first in row 2\.$/)],
  })
})

test.each([
  ['a||2', 'A2:B2', { hostname: 'a', v: '2' }],
  ['a|1|', 'B2:C2', { hostname: 'a', u: '1' }],
])('keeps the row %s if only %s is merged', (row, range, expected) => {
  const { rows, notes } = readMerged(['hostname|u|v', row], [range])

  expect(rows).toEqual([expected])
  expect(notes).toEqual([expect.stringMatching(/only to the first column.* row 2\.$/)])
})

test('does not warn of a cell that is merged into a column without a header', () => {
  expect(readMerged(['hostname||u', 'a||1'], ['A2:B2']).notes).toEqual([])
})
