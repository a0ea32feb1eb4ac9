/**
 * The URL parameter `sort` of a table: a column, with a leading `-` for descending order.
 *
 * @module
 */

export type Direction = 'ascending' | 'descending'

export interface Sorting<Column extends string = string> {
  readonly column: Column
  readonly direction: Direction
}

export function parseSorting(parameter: string): Sorting {
  return parameter.startsWith('-')
    ? { column: parameter.slice(1), direction: 'descending' }
    : { column: parameter, direction: 'ascending' }
}

/** Returns the parameter after a click on a heading. `first` is the result of its first click. */
export function sortAfterClick(current: Sorting, first: Sorting): string {
  const isDescending =
    current.column === first.column
      ? current.direction === 'ascending'
      : first.direction === 'descending'
  return isDescending ? `-${first.column}` : first.column
}
