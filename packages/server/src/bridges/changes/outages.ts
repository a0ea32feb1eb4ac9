/**
 * Marks the records in which an outage begins or ends. In an outage, no instance of a service is up.
 * Pure.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import type { ChangeEvent } from './events.ts'
import type { ChangeRecord } from './record.ts'

/** The actions that can take a service's last instance that is up. */
const OF_OUTAGES: ReadonlySet<string> = new Set([
  'deployed',
  'restarted',
  'deregistered',
  'silent',
  'unreachable',
  'failed',
  'drained',
])

export class Outages {
  /** By service, the id of the last record that has reported an outage whose end has no record. */
  readonly #reports = new Map<string, string>()

  /** Takes note of a record that an earlier process has written. */
  load(record: ChangeRecord): void {
    if (record.hadOutage === true && record.up === 0)
      this.#reports.set(serviceOf(record), record.id)
  }

  /** Marks the record that counts an event. The first instance of a new service ends no outage. */
  mark(record: ChangeRecord, { action, up, upBefore }: ChangeEvent): void {
    if (up === 0 && OF_OUTAGES.has(action)) {
      if (record.hadOutage === true && upBefore !== 0) record.outages = (record.outages ?? 1) + 1
      record.hadOutage = true
      this.#reports.set(serviceOf(record), record.id)
    } else if (upBefore === 0 && up !== 0 && this.#reports.delete(serviceOf(record)))
      record.endedOutage = true
  }

  /** Forgets the outages whose records the journal has dropped. */
  *trim(records: ReadonlyMap<string, ChangeRecord>): Steps {
    for (const [service, id] of this.#reports) {
      if (!records.has(id)) this.#reports.delete(service)
      yield 1
    }
  }
}

function serviceOf({ env, name }: ChangeRecord): string {
  return `${env} ${name}`
}
