/**
 * A resource as a file describes it, whatever its format.
 *
 * @module
 */

export const FORMATS = ['csv', 'tsv', 'json', 'jsonl', 'yaml'] as const
export type Format = (typeof FORMATS)[number]

export interface Row {
  /**
   * The number by which the user finds the row: its spreadsheet row or its position in a list, from
   * 1.
   */
  readonly number: number
  readonly id?: string | undefined
  /** The path of a namespace, as written. */
  readonly ns?: string | undefined
  /** The values as written in the file. Empty cells and `null` values are omitted. */
  readonly properties: Readonly<Record<string, string>>
  /** The properties that an update changes or removes. Default: all `columns` of the file. */
  readonly columns?: readonly string[]
}

export interface Rows {
  readonly format: Format | 'xlsx'
  /** The names of all properties for which the file has a column or a field, even an empty one. */
  readonly columns: readonly string[]
  readonly rows: readonly Row[]
  /** What was skipped or assumed, as sentences for the user. */
  readonly notes: readonly string[]
}
