/**
 * The columns of a table of resources, and their form in the URL: `columns=_name,ip&sort=-ip`.
 *
 * @module
 */

import { MACHINE } from '../tree.ts'
import { parseSorting, type Sorting } from '../sorting.ts'

/** The ids of the columns that are not properties. */
export const NAME = '_name'
export const NAMESPACE = '_ns'
export const INSTANCES = '_instances'
export const ID = '_id'
/** The property in which the node records whether a machine is alive. */
export const STATUS = 'status'
/** The status that a table shows for a machine without one. */
export const UNKNOWN = 'unknown'

/** A table starts with at most this many columns. The user can add the others. */
const FIRST_COLUMNS = 30
const WIDTH_MIN = 6
const WIDTH_MAX = 32
/** From here on, most characters are twice as wide as a digit. */
const WIDE = /[\u2E80-\uFFFF]/g

export interface TableShape {
  readonly type: string
  readonly isLeaf: boolean
  /** True if a machine has one row for all its leaves. */
  readonly isByMachine?: boolean | undefined
  /** The properties that the rows have. */
  readonly names: readonly string[]
  /** The property in the first column. */
  readonly nameProperty: string | undefined
}

/** Returns the id of a property's column. Escapes the characters that have a meaning in the URL. */
export function columnOf(property: string): string {
  return property.replaceAll(/^[_-]|[%,]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`)
}

export function propertyIn(column: string): string {
  return column.replaceAll(/%(?:5f|2d|25|2c)/g, (escaped) => decodeURIComponent(escaped))
}

export function offeredColumns({ type, names, nameProperty }: TableShape): string[] {
  const ofMachine =
    type === MACHINE ? [STATUS, ...names.filter((name) => name === 'ip'), INSTANCES] : []
  const properties = names.filter((name) => name !== nameProperty).map(columnOf)
  return [...new Set([NAME, ...ofMachine, NAMESPACE, ...properties, ID])]
}

/** Returns the columns in the URL parameter, or else the default columns. The name is always first. */
export function shownColumns(shape: TableShape, parameter: string | undefined): string[] {
  if (parameter) return [...new Set([NAME, ...parameter.split(',').filter(Boolean)])]
  return offeredColumns(shape)
    .filter((column) => column !== ID && !(shape.isLeaf && column === NAMESPACE))
    .slice(0, FIRST_COLUMNS)
}

export function sortingIn(parameter: string | undefined): Sorting {
  return parseSorting(parameter || NAME)
}

/** Estimates the width of a column with these texts, in the CSS unit `ch`. */
export function widthOf(texts: readonly string[]): number {
  let width = WIDTH_MIN
  for (const text of texts) {
    width = Math.max(width, text.length + (text.match(WIDE)?.length ?? 0))
    if (width > WIDTH_MAX) return WIDTH_MAX
  }
  return width
}
