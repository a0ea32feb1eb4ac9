/**
 * Compares the properties of a row with those of its resource.
 *
 * @module
 */

import type { Row } from '../row.ts'
import type { Properties, PropertyChanges } from './plan.ts'

export const MACHINE = 'machine'
/** The leaf for machines that match no hostname pattern. */
export const POOL = 'pool'
/** The registry sets or removes these properties of a machine. */
export const MAINTAINED: readonly string[] = ['status', 'deadSince', 'sleep']
/** The statuses that the registry derives from heartbeats. */
export const OBSERVED: ReadonlySet<string> = new Set(['', 'online', 'dead'])

/** Values by the name of their property. Null stands for an absent property. */
type Patch = Readonly<Record<string, string | null>>

/** Reads only own properties, because a property may be named `constructor`. */
export function valueIn(values: Patch, name: string): string | null {
  return Object.hasOwn(values, name) ? (values[name] ?? null) : null
}

/** Returns a property's value, or undefined if it is absent or empty. */
export function propertyOf(properties: Properties, name: string | undefined): string | undefined {
  const value = name === undefined ? null : valueIn(properties, name)
  return value === null || value === '' ? undefined : value
}

/**
 * Returns the changes that a row makes to the properties for which its file has columns, or
 * undefined if there are none. An absent value equals a stored empty value, because CSV cannot tell
 * them apart.
 */
export function changesOf(
  stored: Properties,
  { properties: wanted, columns: own }: Pick<Row, 'properties' | 'columns'>,
  { type, columns }: { readonly type: string; readonly columns: readonly string[] },
): PropertyChanges | undefined {
  const names = (own ?? columns).filter(
    (name) =>
      propertyOf(stored, name) !== propertyOf(wanted, name) &&
      !(type === MACHINE && isMaintained(name, stored, wanted)),
  )
  if (names.length === 0) return undefined
  return Object.fromEntries(
    names.map((name) => [name, { from: valueIn(stored, name), to: valueIn(wanted, name) }]),
  )
}

/** Whether each new value is already stored under another spelling, such as `IP` for `ip`. */
export function isStoredInOtherCase(stored: Properties, changes: PropertyChanges): boolean {
  return Object.entries(changes).every(([name, { to }]) =>
    Object.entries(stored).some(
      ([other, value]) => value === to && other.toLowerCase() === name.toLowerCase(),
    ),
  )
}

export function patchOf(changes: PropertyChanges): Record<string, string | null> {
  return Object.fromEntries(Object.entries(changes).map(([name, { to }]) => [name, to]))
}

export function withChanges(stored: Properties, changes: PropertyChanges | undefined): Properties {
  return changes ? withPatch(stored, patchOf(changes)) : stored
}

export function withPatch(properties: Properties, patch: Patch): Properties {
  const entries = Object.entries({ ...properties, ...patch })
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null))
}

/**
 * Returns true if an import must leave this machine property to the registry. A file may set a
 * manual status, such as `offline`, and clear it again. The status of a row with `sleep` is left
 * alone, because a sleep expires by itself.
 */
function isMaintained(name: string, stored: Properties, wanted: Properties): boolean {
  if (name !== 'status') return MAINTAINED.includes(name)
  if (propertyOf(wanted, 'sleep') !== undefined) return true
  return [stored, wanted].every((properties) => OBSERVED.has(propertyOf(properties, name) ?? ''))
}
