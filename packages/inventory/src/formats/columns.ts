/**
 * Decides what each column of a file holds: the id, the namespace, a property, or nothing.
 *
 * @module
 */

import { invalidArgument, type RegistryError } from '@rollcall/protocol'
import type { Row } from '../row.ts'

export interface ColumnOptions {
  /** The name of the file as it starts an error message, such as `The file "a.csv"`. */
  readonly name: string
  /**
   * Maps a column, named by header or by a position such as `#3`, to `id`, `ns` or a property name.
   * Mapping a column to `''` drops it.
   */
  readonly columns?: Readonly<Record<string, string>> | undefined
  /**
   * The known property names of the type. Headers match them case-insensitively. They also
   * distinguish the header row from a title row, which contains none of them.
   */
  readonly known?: readonly string[] | undefined
}

export interface Column {
  readonly header: string
  /** Such as `#3`. Only tables have positions. */
  readonly position?: string
  /** True if a program wrote the header, so that it is matched case-sensitively. */
  readonly isExact: boolean
}

/** `id`, `ns`, the header of a property as `headerOf` writes it, or `''` for a dropped column. */
export type ColumnTarget = string

/** The column that says why a row was rejected. It is dropped, so that the corrected file imports. */
export const REASON_COLUMN = 'rollcall: rejected because'

const PREFIX = 'properties.'
const RESERVED: readonly string[] = ['_id', '__proto__']
const HEADERS_SHOWN = 30

/**
 * Returns the header for a property. Adds the prefix `properties.` to a name that would otherwise
 * be read as the id, the namespace or a prefixed name.
 */
export function headerOf(property: string): string {
  return /^(?:id$|ns$|properties\.)/.test(property) ? PREFIX + property : property
}

function propertyOf(header: string): string {
  return header.startsWith(PREFIX) ? header.slice(PREFIX.length) : header
}

/** Normalises a header for comparison: Unicode form, case and whitespace. */
export function folded(header: string): string {
  return header.normalize('NFC').trim().toLowerCase().replaceAll(/\s+/g, ' ')
}

/**
 * Returns one target for each column. Throws `invalid_argument` if the mapping is invalid. A column
 * keeps its own spelling of a known name if another column of the same row could have that name too.
 */
export function targetsOf(
  columns: readonly Column[],
  options: ColumnOptions,
  shareRow: (one: Column, other: Column) => boolean = () => true,
): ColumnTarget[] {
  const mapped = mappedColumns(columns, options)
  const headers = new Set(columns.map(({ header }) => header))
  // An "ID" column from another system is a property. It is taken as Rollcall's id only if the file
  // also has a namespace column.
  const hasNamespaces = columns.some(({ header }) => folded(header) === 'ns')
  const known = [...(options.known ?? []), ...(hasNamespaces ? ['id', 'ns'] : [])]
  const wanted = columns.map((column) => {
    const { header, isExact } = column
    const isSettled = isExact || known.includes(header)
    const other = isSettled ? undefined : known.find((name) => folded(name) === folded(header))
    return mapped.get(column) ?? other
  })
  const isFree = (name: string, column: Column): boolean =>
    !headers.has(name) &&
    !columns.some((rival, at) => wanted[at] === name && rival !== column && shareRow(column, rival))
  return columns.map((column, at) => {
    const { header } = column
    const name = wanted[at]
    const own = header === REASON_COLUMN ? '' : header
    const target = mapped.get(column) ?? (name !== undefined && isFree(name, column) ? name : own)
    const property = propertyOf(target)
    if (RESERVED.includes(property)) {
      throw invalidArgument(
        `${options.name} has the column "${header}", but a property cannot be called "${property}". Rename it with --map ${header}=NAME, or drop it with --map ${header}=.`,
      )
    }
    return target === 'id' || target === 'ns' ? target : headerOf(property)
  })
}

function mappedColumns(columns: readonly Column[], options: ColumnOptions): Map<Column, string> {
  const mapped = new Map<Column, string>()
  for (const [from, to] of Object.entries(options.columns ?? {})) {
    const tests: readonly ((column: Column) => boolean)[] = [
      ({ header }) => header === from,
      ({ position }) => position === from,
      ({ header }) => folded(header) === folded(from),
      // Dropping a nested value drops all of its parts.
      ({ header }) => to === '' && header.startsWith(`${from}.`),
    ]
    const found = tests.map((test) => columns.filter(test)).find(({ length }) => length > 0)
    if (found === undefined && columns.length > 0) {
      const shown = columns.slice(0, HEADERS_SHOWN).map(({ header }) => `"${header}"`)
      const more = columns.length > HEADERS_SHOWN ? ' and more' : ''
      throw invalidArgument(
        `${options.name} has no column "${from}" to map. It has ${shown.join(', ')}${more}.`,
      )
    }
    for (const column of found ?? []) mapped.set(column, to)
  }
  return mapped
}

export function propertiesAmong(targets: readonly ColumnTarget[]): string[] {
  return [...new Set(targets)].filter((target) => !/^(?:id|ns|)$/.test(target)).map(propertyOf)
}

/** Builds a row. `values` has one entry for each target, and undefined entries are skipped. */
export function rowFromCells(
  number: number,
  targets: readonly ColumnTarget[],
  values: readonly (string | undefined)[],
): Row {
  const properties: Record<string, string> = {}
  const row: { -readonly [Field in keyof Row]: Row[Field] } = { number, properties }
  targets.forEach((target, at) => {
    const value = values[at]
    if (value === undefined || target === '') return
    if (target === 'id' || target === 'ns') row[target] = value
    else properties[propertyOf(target)] = value
  })
  return row
}

export function rowFault({ name }: ColumnOptions, row: number, problem: string): RegistryError {
  return invalidArgument(`${name} cannot be read in row ${row}: ${problem}.`, { row })
}
