/**
 * Detects the format of a text file from its name or its content.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { FORMATS, type Format } from '../row.ts'
import { parseJsonValues } from './json-values.ts'
import { isListing, unresolvedInventory } from './read-ansible.ts'
import { listIn } from './read-objects.ts'
import type { TableOptions } from './read-table.ts'
import { findHeader } from './table-layout.ts'

export interface DetectOptions extends TableOptions {
  /** The name of the file. Its extension selects the format. */
  readonly fileName?: string | undefined
}

const EXTENSIONS: ReadonlyMap<string, Format> = new Map([
  ...FORMATS.map((format) => [format, format] as const),
  ['ndjson', 'jsonl'],
  ['yml', 'yaml'],
])
const SNIFFED_CHARACTERS = 64 * 1_024
/** A section of an INI file, but not a JSON list such as `[1]`. */
const SECTION = /^\[(?!(?:true|false|null|\d+)\])[\w.:-]+\]$/
const HOST = /^\w[\w.:[\]-]*(?: +\w+=[^\s,;|]+)*$/
const HOST_WITH_VARIABLES = /^[\w.:[\]-]+(?:\s+\w+=\S+)*\s+ansible_\w+=/

/** Returns the format that the extension of a file stands for. */
export function formatOfName(fileName: string | undefined): Format | undefined {
  return EXTENSIONS.get(/\.(\w+)$/.exec(fileName ?? '')?.[1]?.toLowerCase() ?? '')
}

export function formatOfContent(text: string, options: DetectOptions): Format {
  if (options.delimiter !== undefined) return 'csv'
  const lines = text
    .trimStart()
    .slice(0, SNIFFED_CHARACTERS)
    .split(/[\r\n]+/)
  const content = lines.map((line) => line.trim()).filter((line) => /^(?!#|;\s)./.test(line))
  const [first = '', second = ''] = content
  if (isIniInventory(content, options)) throw unresolvedInventory(options.name)
  if (first.startsWith('<')) {
    throw invalidArgument(
      `${options.name} looks like XML or HTML. The formats that are read are .xlsx, CSV, TSV, JSON, JSON Lines and YAML. If it has one of them, name it with --format.`,
    )
  }
  if (/^[[{]/.test(first)) return 'json'
  if (/^(?:---(?:\s|$)|%YAML|-(?:\s|$))/.test(first)) return 'yaml'
  // A CSV title such as "Site: Köln" looks like YAML, but is followed by a header, so check the
  // second line too.
  const isKey = (line: string): boolean => /^[\w"'.-]+:(?:\s|$)/.test(line)
  return isKey(first) && (second === '' || second[0] === '-' || isKey(second)) ? 'yaml' : 'csv'
}

/** `lines` are the lines that are neither empty nor comments. */
function isIniInventory(lines: readonly string[], options: DetectOptions): boolean {
  const [first = '', second] = lines
  if (/\.ini$/i.test(options.fileName ?? '')) return true
  if (lines.some((line) => SECTION.test(line)) || HOST_WITH_VARIABLES.test(first)) return true
  // A single word may also be the header of an empty table.
  const { known = [], columns = {} } = options
  const mayBeHeader =
    !known.includes('hostname') ||
    Object.keys(columns).length > 0 ||
    findHeader([[first]], options).isKnown
  return second === undefined && HOST.test(first) && !mayBeHeader
}

/** Detects JSON Lines by content, because such files often have the extension `.json`. */
export function isJsonLines(text: string, name: string): boolean {
  const [first = '', second] = text.trim().split(/\n+/, 2)
  if (!first.startsWith('{') || !first.trimEnd().endsWith('}')) return false
  if (second !== undefined) return second.trimStart().startsWith('{')
  if (first.startsWith('{"resources":')) return false
  const document = parseJsonValues(text, name)
  return listIn(document) === undefined && !isListing(document)
}
