/**
 * Marks the records in which an outage begins or ends. In an outage, no instance of a service is up.
 * Pure.
 *
 * @module
 */

import type { Steps } from '@rollcall/runtime'
import type { ChangeEvent } from './events.ts'
import type { ChangeRecord } from './record.ts'

interface Outage {
  readonly sinceMs: number
  /**
   * The records that counted the outage in its first `CERTAIN_AFTER_MS`. If the outage ends within
   * that time, it is subtracted from their counts.
   */
  readonly early: ChangeRecord[]
  /** The id of the last record that has reported it. */
  lastId: string
}

/**
 * A node applies the changes of a peer or a site one by one, and in no particular order. So a shorter
 * outage may be only a step between two states in which instances are up.
 */
const CERTAIN_AFTER_MS = 100
/** The estimated memory of an outage. */
const OUTAGE_BYTES = 300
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
  /** By service, the outages that have not ended. */
  readonly #ongoing = new Map<string, Outage>()
  readonly #unsaved: Set<ChangeRecord>

  /** `unsaved` receives the records that an event of another record changes. */
  constructor(unsaved: Set<ChangeRecord>) {
    this.#unsaved = unsaved
  }

  get heldBytes(): number {
    return this.#ongoing.size * OUTAGE_BYTES
  }

  /** Marks the record that counts an event. The first instance of a new service ends no outage. */
  mark(record: ChangeRecord, event: ChangeEvent, atMs: number): void {
    const { action, up, upBefore } = event
    if (up === 0 && OF_OUTAGES.has(action)) this.#report(record, upBefore !== 0, atMs)
    else if (up !== 0 && upBefore === 0) this.#end(record, event, atMs)
  }

  /** Forgets the outages whose records the journal has dropped. */
  *trim(records: ReadonlyMap<string, ChangeRecord>): Steps {
    for (const [service, { lastId }] of this.#ongoing) {
      if (!records.has(lastId)) this.#ongoing.delete(service)
      yield 1
    }
  }

  #report(record: ChangeRecord, isBeginning: boolean, atMs: number): void {
    const service = serviceOf(record)
    let outage = this.#ongoing.get(service)
    // One change of an instance may begin the same outage in two records.
    if (!outage || (isBeginning && outage.sinceMs !== atMs)) {
      outage = { sinceMs: atMs, early: [], lastId: record.id }
      this.#ongoing.set(service, outage)
    }
    outage.lastId = record.id
    if (record.hadOutage === true && !isBeginning) return
    setOutages(record, outagesOf(record) + 1)
    if (atMs - outage.sinceMs < CERTAIN_AFTER_MS) outage.early.push(record)
  }

  #end(record: ChangeRecord, event: ChangeEvent, atMs: number): void {
    const service = serviceOf(record)
    const outage = this.#ongoing.get(service)
    if (!outage) return
    this.#ongoing.delete(service)
    if (atMs - outage.sinceMs >= CERTAIN_AFTER_MS) record.endedOutage = true
    else for (const early of outage.early) this.#withdraw(early, event)
  }

  #withdraw(record: ChangeRecord, { total, up }: ChangeEvent): void {
    setOutages(record, outagesOf(record) - 1)
    Object.assign(record, { total, up })
    this.#unsaved.add(record)
  }
}

function outagesOf({ outages, hadOutage }: ChangeRecord): number {
  return outages ?? Number(hadOutage === true)
}

function setOutages(record: ChangeRecord, count: number): void {
  if (count > 0) record.hadOutage = true
  else delete record.hadOutage
  if (count > 1) record.outages = count
  else delete record.outages
}

function serviceOf({ env, name }: ChangeRecord): string {
  return `${env} ${name}`
}
