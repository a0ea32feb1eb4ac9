/**
 * Compares the properties of a row with those of its resource.
 *
 * @module
 */

import type { Properties, PropertyChanges } from './plan.ts'

export const MACHINE = 'machine'
/** The registry sets or removes these properties of a machine. */
export const MAINTAINED: readonly string[] = ['status', 'deadSince', 'sleep']
/** The statuses that follow from heartbeats. */
const OBSERVED: ReadonlySet<string> = new Set(['', 'online', 'dead'])

/** Returns undefined for an empty value too. A column may be named `constructor`. */
export function propertyOf(properties: Properties, name: string | undefined): string | undefined {
  if (name === undefined || !Object.hasOwn(properties, name)) return undefined
  return properties[name] === '' ? undefined : properties[name]
}

/**
 * Returns what a row changes in the columns of its file; undefined if nothing. An empty cell equals
 * a stored empty value, since CSV cannot tell them apart.
 */
export function changesOf(
  stored: Properties,
  wanted: Properties,
  { type, columns }: { readonly type: string; readonly columns: readonly string[] },
): PropertyChanges | undefined {
  const names = columns.filter(
    (name) =>
      propertyOf(stored, name) !== propertyOf(wanted, name) &&
      !(type === MACHINE && isMaintained(name, stored, wanted)),
  )
  if (names.length === 0) return undefined
  const at = (properties: Properties, name: string): string | null =>
    Object.hasOwn(properties, name) ? (properties[name] ?? null) : null
  return Object.fromEntries(
    names.map((name) => [name, { from: at(stored, name), to: at(wanted, name) }]),
  )
}

export function patchOf(changes: PropertyChanges): Record<string, string | null> {
  return Object.fromEntries(Object.entries(changes).map(([name, { to }]) => [name, to]))
}

export function withChanges(stored: Properties, changes: PropertyChanges | undefined): Properties {
  if (!changes) return stored
  const entries = Object.entries({ ...stored, ...patchOf(changes) })
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null))
}

/** A file may set a status of its own, such as `offline`, and lift it. A sleep ends by itself. */
function isMaintained(name: string, stored: Properties, wanted: Properties): boolean {
  if (name !== 'status') return MAINTAINED.includes(name)
  if (propertyOf(wanted, 'sleep') !== undefined) return true
  return [stored, wanted].every((properties) => OBSERVED.has(propertyOf(properties, name) ?? ''))
}
