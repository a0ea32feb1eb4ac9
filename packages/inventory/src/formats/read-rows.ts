/**
 * Reads the resources of a file in any format.
 *
 * @module
 */

import {
  decodeText,
  encodingWarning,
  invalidArgument,
  type RegistryError,
} from '@rollcall/protocol'
import { FORMATS, type Format, type Rows } from '../row.ts'
import { parseJsonValues } from './json-values.ts'
import { listIn, numbered, readList, readObjects } from './read-objects.ts'
import { readTable, type TableOptions } from './read-table.ts'
import { parseYamlValues } from './yaml-values.ts'

export interface ReadRowsOptions extends TableOptions {
  /** The name of the file. Its extension selects the format. */
  readonly fileName?: string | undefined
  /** By default, the format is detected from `fileName`, or else from the content. */
  readonly format?: Format | undefined
  /** A label such as `windows-1252`. Default: UTF-8, or what a byte-order mark says. */
  readonly encoding?: string | undefined
}

const EXTENSIONS: ReadonlyMap<string, Format> = new Map([
  ...FORMATS.map((format) => [format, format] as const),
  ['ndjson', 'jsonl'],
  ['yml', 'yaml'],
])
const SNIFFED_CHARACTERS = 64 * 1_024

/**
 * Parses a file into rows. If the file is malformed or ambiguous, throws `invalid_argument` with
 * the row or line.
 */
export function readRows(bytes: Uint8Array, options: ReadRowsOptions): Rows {
  const { name, encoding } = options
  const decoding = { name, encoding, option: '--encoding', keepsLineEnds: true }
  const rows = parseRows(decodeText(bytes, decoding), options)
  const warning = encodingWarning(bytes, decoding)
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
    const documents = parseYamlValues(text, name)
    if (documents.length < 2) return { format, ...readList(documents[0], options) }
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
  return { format, ...readList(parseJsonValues(text, name), options) }
}

/** Returns the format that the extension of a file stands for. */
export function formatOfName(fileName: string | undefined): Format | undefined {
  return EXTENSIONS.get(/\.(\w+)$/.exec(fileName ?? '')?.[1]?.toLowerCase() ?? '')
}

function formatOfContent(text: string, options: ReadRowsOptions): Format {
  if (options.delimiter !== undefined) return 'csv'
  const lines = text
    .trimStart()
    .slice(0, SNIFFED_CHARACTERS)
    .split(/[\r\n]+/)
  const content = lines.map((line) => line.trim()).filter((line) => /^(?!#|;\s)./.test(line))
  const [first = '', second = ''] = content
  const hasSections = content.some((line) =>
    /^\[(?!(?:true|false|null|\d+)\])[\w.:-]+\]$/.test(line),
  )
  if (hasSections || /\.ini$/i.test(options.fileName ?? '')) {
    throw otherFormat(options.name, 'an INI file, such as an Ansible inventory')
  }
  if (first.startsWith('<')) throw otherFormat(options.name, 'XML or HTML')
  if (/^[[{]/.test(first)) return 'json'
  if (/^(?:---(?:\s|$)|%YAML|-(?:\s|$))/.test(first)) return 'yaml'
  // A CSV title such as "Site: Köln" looks like YAML, but is followed by a header, so check the
  // second line too.
  const isKey = (line: string): boolean => /^[\w"'.-]+:(?:\s|$)/.test(line)
  return isKey(first) && (second === '' || second[0] === '-' || isKey(second)) ? 'yaml' : 'csv'
}

/** Detects JSON Lines by content, because such files often have the extension `.json`. */
function isJsonLines(text: string, name: string): boolean {
  const [first = '', second] = text.trim().split(/\n+/, 2)
  if (!first.startsWith('{') || !first.trimEnd().endsWith('}')) return false
  if (second !== undefined) return second.trimStart().startsWith('{')
  return !first.startsWith('{"resources":') && listIn(parseJsonValues(text, name)) === undefined
}

function otherFormat(name: string, what: string): RegistryError {
  return invalidArgument(
    `${name} looks like ${what}. The formats that are read are CSV, TSV, JSON, JSON Lines and YAML. If it has one of them, name it with --format.`,
  )
}
