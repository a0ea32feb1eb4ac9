/**
 * The properties of a resource as a person reads them. Forms, filters and exports keep the stored
 * values.
 *
 * @module
 */

import { machineTimeMsOf, type Resource } from '@rollcall/protocol'

/** Returns a time as a date in the zone of the browser, and any other value unchanged. */
export function shownValue(type: string, name: string, value: string): string {
  const atMs = machineTimeMsOf(type, name, value)
  return atMs === undefined ? value : new Date(atMs).toLocaleString()
}

export function shownProperties({ type, properties }: Resource): Record<string, string> {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [name, shownValue(type, name, value)]),
  )
}
