/**
 * An unpacked workbook. This module loads no library.
 *
 * @module
 */

export interface Workbook {
  readonly sheets: readonly Sheet[]
}

export interface Sheet {
  readonly name: string
  readonly isHidden: boolean
  /** The text of each cell. All rows have the same width, and empty rows are included. */
  readonly rows: readonly (readonly string[])[]
  readonly merges: readonly CellRange[]
  /** Warnings about values that the workbook has lost, as sentences for the user. */
  readonly notes: readonly string[]
}

/** A rectangle of cells. The indexes start at 0, and include both ends. */
export interface CellRange {
  readonly top: number
  readonly left: number
  readonly bottom: number
  readonly right: number
}
