/**
 * Finds what `read-excel-file` does not report in the XML of a workbook: hidden sheets and rows,
 * merged cells, formulas without a result, numbers that are shown with leading zeros, and the size
 * of a sheet before it is read.
 *
 * @module
 */

import type { CellRange } from './workbook.ts'

export interface SheetEntry {
  /** The path of the sheet's XML in the archive. */
  readonly path: string
  /** The name of the sheet, as the XML spells it. */
  readonly title: string
  readonly isHidden: boolean
}

export interface SheetMarkup {
  readonly merges: readonly CellRange[]
  /** The highest row number, also of a row that has only a format. */
  readonly lastRow: number
  /** The number of cells in the rectangle from A1 that contains all values. */
  readonly cellCount: number
  /** The addresses of the formulas whose result is not stored, such as `B2`. */
  readonly uncalculated: readonly string[]
  /** The numbers of the rows that are hidden, for example by a filter. */
  readonly hiddenRows: readonly number[]
}

const CELL_WITH_CONTENT = /<(?:\w+:)?c\s([^<>]*[^<>/])>/g
const FORMULA_WITHOUT_RESULT = /<c\s([^<>]*)><f\b[^<>]*>(?:[^<]*<\/f>)?(?:<v\s*\/>|<v><\/v>)?<\/c>/g
const CELL_WITH_INTEGER = /<c\s([^<>]*)>(?:<f\b[^<>]*>(?:[^<]*<\/f>)?)?<v>(\d+)<\/v>/g
/** In a format code: quoted text, a locale or colour, and a character that is shown or fills space. */
const FORMAT_LITERAL = /"[^"]*"|\[[^[\]]*\]|[\\_*]./g
const FORMAT_CONDITION = /\[(?:[=>]|&[lg]t;)/

/** Lists the sheets in the order of the workbook. */
export function sheetEntries(workbook: string, relations: string): SheetEntry[] {
  const targets = new Map(
    tagsOf(relations, 'Relationship').map((tag) => [valueOf(tag, 'Id'), valueOf(tag, 'Target')]),
  )
  return tagsOf(workbook, 'sheet').map((tag) => {
    const target = targets.get(valueOf(tag, 'id')) ?? ''
    const path = target.startsWith('/') ? target.slice(1) : `xl/${target}`
    return { path, title: valueOf(tag, 'name'), isHidden: /hidden/i.test(valueOf(tag, 'state')) }
  })
}

export function markupOf(sheet: string): SheetMarkup {
  let [height, width] = [0, 0]
  for (const [, tag = ''] of sheet.matchAll(CELL_WITH_CONTENT)) {
    const [row, column] = indexesOf(valueOf(tag, 'r'))
    height = Math.max(height, row + 1)
    width = Math.max(width, column + 1)
  }
  const rows = tagsOf(sheet, 'row')
  const numberOf = (tag: string): number => Number(valueOf(tag, 'r')) || 0
  const rowNumbers = rows.map(numberOf)
  const hiddenRows = rows.filter((tag) => /\bhidden=["'](?:1|true)/.test(tag)).map(numberOf)
  const merges = tagsOf(sheet, 'mergeCell').map((tag): CellRange => {
    const [from = '', to = from] = valueOf(tag, 'ref').split(':')
    const [[top, left], [bottom, right]] = [indexesOf(from), indexesOf(to)]
    return { top, left, bottom, right }
  })
  const uncalculated = Array.from(sheet.matchAll(FORMULA_WITHOUT_RESULT), ([, tag = '']) => tag)
    // The result of a formula of the type `str` may be an empty text.
    .filter((tag) => valueOf(tag, 't') !== 'str')
    .map((tag) => valueOf(tag, 'r'))
  const lastRow = rowNumbers.reduce((last, number) => Math.max(last, number), height)
  return { merges, lastRow, cellCount: height * width, uncalculated, hiddenRows }
}

/** Returns the addresses of the numbers to which a format such as `000` adds leading zeros. */
export function paddedCells(sheet: string, styles: string): string[] {
  const codes = new Map(
    tagsOf(styles, 'numFmt').map((tag) => [valueOf(tag, 'numFmtId'), valueOf(tag, 'formatCode')]),
  )
  const [, cellStyles = ''] = styles.split(/<\/?(?:\w+:)?cellXfs\b/)
  const widths = tagsOf(cellStyles, 'xf').map((tag) =>
    paddedWidthOf(codes.get(valueOf(tag, 'numFmtId')) ?? ''),
  )
  if (widths.every((width) => width === 0)) return []
  const addresses: string[] = []
  for (const [, tag = '', digits = ''] of sheet.matchAll(CELL_WITH_INTEGER)) {
    const isNumber = ['', 'n'].includes(valueOf(tag, 't'))
    const width = widths[Number(valueOf(tag, 's'))] ?? 0
    if (isNumber && digits.length < width) addresses.push(valueOf(tag, 'r'))
  }
  return addresses
}

/** Returns to how many digits a format code, as written in the XML, pads a positive integer. */
function paddedWidthOf(code: string): number {
  const placeholders = code.replaceAll('&quot;', '"').replaceAll(FORMAT_LITERAL, '')
  // With a percent sign or a condition, the width depends on the value.
  if (placeholders.includes('%') || FORMAT_CONDITION.test(code)) return 0
  const [integerPart = ''] = placeholders.split(/[;./E]/i)
  return integerPart.replace(/^[^0]*/, '').replaceAll(/[^0#?]/g, '').length
}

/** Returns the attributes of each element with this name, as text. */
function tagsOf(xml: string, name: string): string[] {
  const tags = xml.matchAll(new RegExp(`<(?:\\w+:)?${name}\\s([^<]*)`, 'g'))
  return Array.from(tags, ([, tag = '']) => tag)
}

export function valueOf(tag: string, attribute: string): string {
  for (const [, name, double, single] of tag.matchAll(/\b(\w+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g)) {
    if (name === attribute) return double ?? single ?? ''
  }
  return ''
}

export function indexesOf(address: string): [row: number, column: number] {
  const [, letters = 'A', digits = '1'] = /^([A-Z]+)(\d+)$/.exec(address) ?? []
  const column = Array.from(letters).reduce((sum, letter) => sum * 26 + parseInt(letter, 36) - 9, 0)
  return [Number(digits) - 1, column - 1]
}
