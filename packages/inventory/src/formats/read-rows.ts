/**
 * Reads the resources of a file in any format.
 *
 * @module
 */

import { decodeText, encodingWarning, invalidArgument } from '@rollcall/protocol'
import type { Format, Rows } from '../row.ts'
import type { Workbook } from '../workbook/workbook.ts'
import { formatOfContent, formatOfName, isJsonLines, type DetectOptions } from './detect-format.ts'
import { parseJsonValues } from './json-values.ts'
import { readAnsible, unresolvedInventory } from './read-ansible.ts'
import { listIn, numbered, readList, readObjects } from './read-objects.ts'
import { readSheet, type SheetOptions } from './read-sheet.ts'
import { readTable } from './read-table.ts'
import { parseYamlValues } from './yaml-values.ts'

export interface ReadRowsOptions extends SheetOptions, DetectOptions {
  /** By default, the format is detected from `fileName`, or else from the content. */
  readonly format?: Format | undefined
  /** A label such as `windows-1252`. Default: UTF-8, or what a byte-order mark says. */
  readonly encoding?: string | undefined
}

const ZIP_MARK = [0x50, 0x4b, 3, 4]
const OLD_WORKBOOK_MARK = [0xd0, 0xcf, 0x11, 0xe0]

/**
 * Prepares a file for `readRows`: unpacks a workbook, and returns any other file unchanged. The
 * libraries for workbooks are loaded only when one is opened.
 */
export async function openFile(bytes: Uint8Array, name: string): Promise<Uint8Array | Workbook> {
  const startsWith = (mark: readonly number[]): boolean =>
    mark.every((byte, at) => bytes[at] === byte)
  if (startsWith(OLD_WORKBOOK_MARK)) {
    throw invalidArgument(
      `${name} is an .xls workbook, or has a password. Save it as .xlsx without a password, or as CSV.`,
    )
  }
  if (!startsWith(ZIP_MARK)) return bytes
  const { openWorkbook } = await import('../workbook/open-workbook.ts')
  return await openWorkbook(bytes, name)
}

/**
 * Parses a file into rows. If the file is malformed or ambiguous, throws `invalid_argument` with
 * the row or line.
 */
export function readRows(file: Uint8Array | Workbook, options: ReadRowsOptions): Rows {
  if ('sheets' in file) return readSheet(file, options)
  const { name, encoding } = options
  if (options.sheet !== undefined) throw invalidArgument(`${name} is not a workbook. Omit --sheet.`)
  const decoding = { name, encoding, option: '--encoding', keepsLineEnds: true }
  const rows = parseRows(decodeText(file, decoding), options)
  const warning = encodingWarning(file, decoding)
  return warning === undefined ? rows : { ...rows, notes: [warning, ...rows.notes] }
}

function parseRows(raw: string, options: ReadRowsOptions): Rows {
  const { name } = options
  // An empty file is more often a failed export than an empty inventory.
  if (raw.trim() === '') throw invalidArgument(`${name} is empty.`)
  const format = options.format ?? formatOfName(options.fileName) ?? formatOfContent(raw, options)
  if (format === 'csv' || format === 'tsv') {
    const delimiter = options.delimiter ?? (options.format === 'tsv' ? 'tab' : undefined)
    return readTable(raw, { ...options, delimiter })
  }
  if (options.delimiter !== undefined) {
    throw invalidArgument(
      `${name} is read as ${format}, which has no delimiter. Omit --delimiter, or add --format csv.`,
    )
  }
  const text = raw.replaceAll(/\r\n?/g, '\n')
  if (format === 'yaml') {
    const documents = parseYaml(text, name)
    if (documents.length < 2) return { format, ...readDocument(documents[0], options) }
    const all = documents.flatMap((document) => listIn(document) ?? [document])
    return { format, ...readObjects(numbered(all), options) }
  }
  if (format === 'jsonl' || (options.format === undefined && isJsonLines(text, name))) {
    const items = text.split('\n').flatMap((line, at) => {
      const number = at + 1
      return line.trim() === '' ? [] : [{ number, value: parseJsonValues(line, name, number) }]
    })
    return { format: 'jsonl', ...readObjects(items, options) }
  }
  return { format, ...readDocument(parseJsonValues(text, name), options) }
}

/** The parser refuses the tag `!vault`, so such an inventory is recognized by its text. */
function parseYaml(text: string, name: string): unknown[] {
  try {
    return parseYamlValues(text, name)
  } catch (error) {
    const isInventory = /^ +(?:hosts|children):\s*$/m.test(text) && /: +!vault /.test(text)
    throw isInventory ? unresolvedInventory(name) : error
  }
}

function readDocument(document: unknown, options: ReadRowsOptions): Omit<Rows, 'format'> {
  const inventory = listIn(document) === undefined ? readAnsible(document, options) : undefined
  return inventory ?? readList(document, options)
}
