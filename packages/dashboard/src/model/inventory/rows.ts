/**
 * The identity and the values of the rows in a table of resources.
 *
 * @module
 */

import type { Resource, TextDoubt } from '@rollcall/protocol'
import { STATUS } from './columns.ts'

/** A resource, or on the page Machines a machine, whose `copies` are its resources in all leaves. */
export interface TableRow extends Resource {
  readonly copies?: readonly Resource[]
}

/** A row that this tab has written. `after` is undefined for a deleted row. */
export interface WrittenRow {
  readonly before: Resource
  readonly after: Resource | undefined
}

/** Identifies a row among those of its type. The same id may be in several leaves. */
export function keyOfRow({ ns, id }: Resource): string {
  return `${ns} ${id}`
}

/** Reads a property. A name such as `constructor` does not find an inherited member. */
export function propertyOf({ properties }: Resource, name: string): string | undefined {
  return Object.hasOwn(properties, name) ? properties[name] : undefined
}

export function resourcesOf(row: TableRow): readonly Resource[] {
  return row.copies ?? [row]
}

/** Returns the values in the cell of a property. A machine has one status for all its leaves. */
export function valuesOf(row: TableRow, name: string): string[] {
  if (row.copies && name !== STATUS)
    return [...new Set(row.copies.flatMap((copy) => valuesOf(copy, name)))]
  const value = propertyOf(row, name)
  return value ? [value] : []
}

/**
 * Applies the writes of this tab, oldest first, to a list of the namespace `ns` that may predate
 * them. Otherwise the next action would conflict with the user's own change.
 */
export function withWrites(
  listed: readonly Resource[],
  written: readonly WrittenRow[],
  ns: string,
): Resource[] {
  const rows = new Map(listed.map((row) => [keyOfRow(row), row]))
  for (const { before, after } of written) {
    if (rows.get(keyOfRow(before))?.revision !== before.revision) continue
    rows.delete(keyOfRow(before))
    if (after && isWithin(after.ns, ns)) rows.set(keyOfRow(after), after)
  }
  return [...rows.values()]
}

export function isWithin(path: string, top: string): boolean {
  return top === '' || `${path}/`.startsWith(`${top}/`)
}

/** Returns the names of all properties, the most frequent first. */
export function propertyNamesOf(rows: readonly Resource[]): string[] {
  const counts = new Map<string, number>()
  for (const { properties } of rows) {
    for (const name of Object.keys(properties)) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  const countOf = (name: string): number => counts.get(name) ?? 0
  return [...counts.keys()].sort().sort((left, right) => countOf(right) - countOf(left))
}

/** Doubts a new property whose name differs from one of `names` only in letter case or separators. */
export function newNameDoubt(name: string, names: readonly string[]): TextDoubt | undefined {
  const folded = (text: string): string => text.toLowerCase().replaceAll(/[\s_-]/g, '')
  const suggestion = names.find((one) => folded(one) === folded(name))
  if (name === '' || suggestion === undefined || names.includes(name)) return undefined
  return { reason: 'is new, but an existing property is spelled almost the same', suggestion }
}
