/**
 * A record to which later events may be added.
 *
 * @module
 */

import type { ChangeRecord } from './record.ts'

export interface Open {
  readonly record: ChangeRecord
  /** The counted instances. An array, which grows faster, until the first look-up needs a set. */
  instances: string[] | Set<string>
  /** How many records in a row the subject has had without a pause. */
  readonly run: number
  /** The arrivals or departures of a version that no opposite event of that version has offset. */
  net: number
}

/** The open records of one subject, by what the events of each record have in common. */
export type Slots = Map<string, Open>

export function openOf(record: ChangeRecord, run: number = 1): Open {
  return { record, instances: [], run, net: 0 }
}

/** Returns the slot of the instances that have got a version. */
export function arrivalSlot(version: string | undefined): string {
  return `arrival ${version}`
}

/** Returns the slot of the instances that have come back with the version that had left. */
export function returnSlot(version: string | undefined): string {
  return `return ${version}`
}

export function hasCounted(open: Open, instance: string): boolean {
  if (Array.isArray(open.instances)) open.instances = new Set(open.instances)
  return open.instances.has(instance)
}
