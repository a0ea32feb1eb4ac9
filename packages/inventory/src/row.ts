/**
 * A resource as a file describes it, whatever its format.
 *
 * @module
 */

export const FORMATS = ['csv', 'tsv', 'json', 'jsonl', 'yaml'] as const
export type Format = (typeof FORMATS)[number]

export interface Row {
  /** The number that a user finds: the row of a spreadsheet, or the position in a list, from 1. */
  readonly number: number
  readonly id?: string | undefined
  /** The path of a namespace, as written. */
  readonly ns?: string | undefined
  /** As written. An empty cell and `null` are absent. */
  readonly properties: Readonly<Record<string, string>>
}

export interface Rows {
  readonly format: Format
  /** The names of all properties that the file has a column or a field for, also if it is empty. */
  readonly columns: readonly string[]
  readonly rows: readonly Row[]
  /** What was skipped or assumed, as sentences for the user. */
  readonly notes: readonly string[]
}
