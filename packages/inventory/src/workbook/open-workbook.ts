/**
 * Unpacks an .xlsx workbook, and turns its cells into text.
 *
 * `read-excel-file` would unpack an archive of any size, and in worker threads that the dashboard's
 * content security policy forbids. So this module unpacks the archive within a limit, and gives the
 * library an uncompressed copy.
 *
 * @module
 */

import { zipSync } from 'fflate'
import readXlsxFile from 'read-excel-file/universal'
import { countText, invalidArgument } from '@rollcall/protocol'
import { demandAtMost, filesIn } from '../zip.ts'
import { adapted, withoutPlaceholders } from './adapted-xml.ts'
import { dateText } from './date-text.ts'
import { withAddresses, withoutCdata } from './plain-xml.ts'
import { markupOf, paddedCells, sheetEntries, type SheetMarkup } from './sheet-markup.ts'
import type { Sheet, Workbook } from './workbook.ts'

const UNPACKED_MAX_BYTES = 128 * 1_024 * 1_024
/** The library fills the rectangle around the values, so one distant cell could exhaust the memory. */
const CELLS_MAX = 10_000_000
/** The limit of the format. */
const ROWS_MAX = 1_048_576
/** Spreadsheet programs round a number to this many digits. */
const DIGITS_KEPT = 15
const ADVICE = 'Copy the table into a new workbook, or save it as CSV.'

interface StoredNumber {
  readonly digits: string
}

/** Throws `invalid_argument` if the archive is no workbook, and `limit_exceeded` if it is too large. */
export async function openWorkbook(bytes: Uint8Array, name: string): Promise<Workbook> {
  const parts = await partsOf(bytes, name)
  const [workbook, relations] = [
    parts.get('xl/workbook.xml'),
    parts.get('xl/_rels/workbook.xml.rels'),
  ]
  if (workbook === undefined || relations === undefined) {
    throw invalidArgument(
      `${name} is a ZIP archive, but not an .xlsx workbook. If it is a spreadsheet such as .ods, save it as .xlsx or CSV. Otherwise unpack it.`,
    )
  }
  const entries = sheetEntries(workbook, relations).map(({ path, ...entry }) => {
    const sheet = withoutPlaceholders(withAddresses(parts.get(path) ?? ''), workbook)
    if (parts.has(path)) parts.set(path, sheet)
    const padded = paddedCells(sheet, parts.get('xl/styles.xml') ?? '')
    return { ...entry, ...markupOf(sheet), padded }
  })
  checkSizes(entries, name)
  const encoder = new TextEncoder()
  const copies = Array.from(parts, ([path, xml]) => [path, encoder.encode(adapted(xml))] as const)
  const copy = zipSync(Object.fromEntries(copies), { level: 0 })
  const parseNumber = (digits: string): StoredNumber => ({ digits })
  const read = await readXlsxFile(new Blob([copy]), { trim: false, parseNumber }).catch(
    ({ message }: Error) => {
      throw invalidArgument(`${name} is a damaged workbook (${message}). ${ADVICE}`)
    },
  )
  const sheets = entries.map((entry, at): Sheet => {
    // A sheet that is only a chart has no data.
    const { sheet = '', data = [] } = read[at] ?? {}
    const rows = data.map((row) => row.map(textOf))
    const { isHidden, merges } = entry
    return { name: sheet, isHidden, rows, merges, notes: notesOn(data, entry) }
  })
  return { sheets }
}

function checkSizes(
  sheets: readonly (SheetMarkup & { readonly title: string })[],
  name: string,
): void {
  const cells = sheets.reduce((sum, { cellCount }) => sum + cellCount, 0)
  const [largest] = sheets.toSorted((one, other) => other.cellCount - one.cellCount)
  const advice = `The largest sheet is "${largest?.title}", with ${largest?.lastRow} rows. ${ADVICE}`
  demandAtMost(name, { what: 'cells', limit: CELLS_MAX, actual: cells }, advice)
  for (const { lastRow } of sheets)
    demandAtMost(name, { what: 'rows', limit: ROWS_MAX, actual: lastRow }, ADVICE)
}

/** Returns the XML files by path. Pictures are not unpacked. */
async function partsOf(bytes: Uint8Array, name: string): Promise<Map<string, string>> {
  const all = await filesIn(bytes, name, ADVICE)
  const files = all.filter(({ path }) => /^xl\/.*\.(?:xml|rels)$/.test(path))
  const actual = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  demandAtMost(name, { what: 'unpacked bytes', limit: UNPACKED_MAX_BYTES, actual }, ADVICE)
  const parts = new Map<string, string>()
  for (const { path, read } of files)
    parts.set(path, withoutCdata(new TextDecoder().decode(await read())))
  return parts
}

function textOf(value: unknown): string {
  if (typeof value === 'string') return value
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE'
  if (value instanceof Date) return dateText(value)
  if (!isNumber(value)) return ''
  const number = Number(value.digits)
  // The stored digits of a fraction include binary noise, as in 0.30000000000000004.
  return isLong(value) || Number.isNaN(number)
    ? value.digits
    : String(Number(number.toPrecision(DIGITS_KEPT)))
}

function isNumber(value: unknown): value is StoredNumber {
  return typeof value === 'object' && value !== null && 'digits' in value
}

function isLong(value: unknown): boolean {
  return isNumber(value) && Math.abs(Number(value.digits)) >= 10 ** DIGITS_KEPT
}

function notesOn(
  data: readonly (readonly unknown[])[],
  { uncalculated, hiddenRows, padded }: SheetMarkup & { readonly padded: readonly string[] },
): string[] {
  const hidden = hiddenRows.filter((row) => data[row - 1]?.some((value) => textOf(value) !== ''))
  const long = data.flatMap((row, at) => (row.some(isLong) ? [at + 1] : []))
  const notes = [
    long.length > 0 &&
      `A number of more than ${DIGITS_KEPT} digits is in ${countText(long.length, 'row')}, first in row ${long[0]}. A spreadsheet rounds such numbers; format the column as text, and enter them again.`,
    uncalculated.length > 0 &&
      `The workbook has no result for ${countText(uncalculated.length, 'formula')}, first in ${uncalculated[0]}, so such cells are read as empty. Open and save it in a spreadsheet program.`,
    hidden.length > 0 &&
      `The sheet hides ${countText(hidden.length, 'row')}, first row ${hidden[0]}. Hidden and filtered rows are read too; to omit them, copy the visible rows into a new sheet.`,
    padded.length > 0 &&
      `The sheet shows ${countText(padded.length, 'number')} with leading zeros, first in ${padded[0]}. The zeros are not read; to keep them, format the column as text, and enter the values again.`,
  ]
  return notes.filter((note) => typeof note === 'string')
}
