/**
 * The identity of the rows in a table of resources.
 *
 * @module
 */

import type { Resource } from '@rollcall/protocol'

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
