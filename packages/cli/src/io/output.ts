/**
 * Formats results: plain columns for people, one JSON document for programs.
 *
 * @module
 */

import { unicodeEscape } from '@rollcall/protocol'
import { layOut } from './table-layout.ts'

/** Formats rows under headings, without borders and colours. Only a terminal has `columns` to fit. */
export function tableLines(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  { columns }: { readonly columns: number | undefined },
): string[] {
  const plain = [headings, ...rows].map((cells) => cells.map(plainCell))
  return layOut(plain, columns)
}

/** Returns an empty line and the table; nothing if there are no rows. */
export function sectionLines(...table: Parameters<typeof tableLines>): string[] {
  return table[1].length === 0 ? [] : ['', ...tableLines(...table)]
}

/**
 * Returns the headings and rows of a table whose last columns are optional. An optional column is
 * omitted if all its cells are `-`.
 */
export function withUsed(
  headings: readonly string[],
  optional: readonly string[],
  rows: readonly (readonly string[])[],
): [headings: string[], rows: string[][]] {
  const all = [...headings, ...optional]
  const isUsed = all.map((_, at) => at < headings.length || rows.some((row) => row[at] !== '-'))
  const used = (cells: readonly string[]): string[] => cells.filter((_, at) => isUsed[at])
  return [used(all), rows.map(used)]
}

/** Prints a result: `value` for `--json`, and otherwise a text, or lines that are only built then. */
export type Print = (value: unknown, text: string | (() => Iterable<string>)) => void

export function printer(isJson: boolean, out: (line: string) => void): Print {
  return (value, text) => {
    if (isJson) out(jsonLine(value))
    else for (const line of typeof text === 'string' ? [text] : text()) out(line)
  }
}

export function jsonLine(value: unknown): string {
  return JSON.stringify(value)
}

/** Formats a time as ISO 8601 in UTC, to the second. */
export function timeText(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z')
}

// Control characters could manipulate the terminal, and the other characters here reorder or hide
// text. Any client that registers something can send them.
const UNSAFE = /[\p{Cc}\u061C\u200B-\u200F\u2028-\u202E\u2060-\u206F\uFEFF]/gu

/**
 * Escapes unsafe characters, as in `\u001b`, and keeps line breaks. JSON uses the same escapes, so
 * escaped JSON still has the same meaning.
 */
export function plainText(text: string): string {
  return text.replaceAll(UNSAFE, (character) =>
    character === '\n' ? character : unicodeEscape(character),
  )
}

/** Escapes line breaks too, so that a row stays on one line. */
export function plainCell(text: string): string {
  return text.replaceAll(UNSAFE, unicodeEscape)
}

/** Like `plainText`, for the content of a file or a key. Also keeps tabs and CRLF line endings. */
export function plainContent(text: string): string {
  return text.replaceAll(UNSAFE, (character, offset: number) => {
    const isLayout = character === '\n' || character === '\t' || text.startsWith('\r\n', offset)
    return isLayout ? character : unicodeEscape(character)
  })
}
