/**
 * The changes that are queued for one peer. The queue is a set of entries and not a list of
 * changes, since only the newest state of a record is ever sent.
 *
 * @module
 */

import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { EMPTY_RECORD, isLive, type InstanceRecord } from '../record/record.ts'
import {
  BATCH_BYTES,
  BATCH_RECORDS_MAX,
  BATCHES_IN_FLIGHT_MAX,
  OUTBOX_MAX,
  RESEND_MAX_MS,
  RESEND_MS,
} from './constants.ts'
import type { ShippedRecord } from './wire/messages.ts'
import { roughBytes } from './wire/shipped-codec.ts'
import { LOST_MS, UNKNOWN } from '../constants.ts'

interface Waiting {
  /** Plane time at which the entry was last sent, or `NEVER`. */
  sentAtMs: number
  /** True when the peer already has the other parts of the record. */
  lifeOnly: boolean
}

/** The route of a batch. */
export interface BatchRoute {
  /** The node that it is sent to first. */
  readonly via: string
  readonly isRelayed: boolean
}

/** The content of the next batch. */
export interface NextBatch {
  readonly entries: readonly Entry[]
  /** The parts of each record that are sent. */
  readonly records: readonly ShippedRecord[]
  /** True when the queue may contain more entries. */
  readonly isFull: boolean
}

/** A batch that was sent. */
export interface SentBatch {
  readonly entries: readonly Entry[]
  readonly records: readonly InstanceRecord[]
  /** True for each record of which only the life was sent. */
  readonly lifeOnly: readonly boolean[]
  readonly atMs: number
  /** The node that it was sent to first: the peer itself, or a relay. */
  readonly via: string
}

const NEVER = -1_000_000
/** The memory used by a `Waiting` and its slot in the map. */
const WAITING_BYTES = 112
/**
 * After this multiple of `resendMs`, a batch counts as lost, and another batch may take its place.
 */
const LOST_AFTER_RESENDS = 4
/**
 * The weight of a faster acknowledgement in the estimate of the round-trip time. A slower
 * acknowledgement replaces the estimate.
 */
const RECOVERY_WEIGHT = 0.25

export class Outbox {
  /** The queued entries, ordered by the time at which they were last sent. */
  readonly #waiting = new Map<Entry, Waiting>()
  readonly #inFlight = new Map<number, SentBatch>()
  readonly #sizeMax: number
  #overflowed = false
  #roundTripMs = 0

  constructor(sizeMax: number = OUTBOX_MAX) {
    this.#sizeMax = Math.min(sizeMax, OUTBOX_MAX)
  }

  /** The memory of the queue, excluding the entries themselves, which belong to the table. */
  get heldBytes(): number {
    return this.size * WAITING_BYTES
  }

  get size(): number {
    return this.#waiting.size
  }

  /**
   * How long to wait for the peer's answer before resending. The time adapts to the peer's
   * acknowledgements, since repeated messages would slow a busy peer down further.
   */
  get resendMs(): number {
    return Math.min(Math.max(RESEND_MS, 2 * this.#roundTripMs), RESEND_MAX_MS)
  }

  has(entry: Entry): boolean {
    return this.#waiting.has(entry)
  }

  /** Returns whether the queue has overflowed since the last call. */
  takeOverflow(): boolean {
    const overflowed = this.#overflowed
    this.#overflowed = false
    return overflowed
  }

  /** Queues a changed entry. */
  add(entry: Entry, lifeOnly: boolean): void {
    const waiting = this.#waiting.get(entry)
    if (waiting) {
      waiting.lifeOnly &&= lifeOnly
      waiting.sentAtMs = NEVER
      return
    }
    if (this.#waiting.size >= this.#sizeMax) {
      this.clear()
      this.#overflowed = true
    }
    this.#waiting.set(entry, { sentAtMs: NEVER, lifeOnly })
  }

  /** Drops the queue, before a sync with the peer. */
  clear(): void {
    this.#waiting.clear()
    this.#inFlight.clear()
  }

  /** Returns the next batch for a route: new entries, and entries that were not acknowledged in time. */
  take(nowMs: number, route: BatchRoute): NextBatch {
    this.#expire(nowMs)
    const taken = { entries: [] as Entry[], records: [] as ShippedRecord[], isFull: false }
    if (this.#waiting.size === 0 || this.#isWindowFull(nowMs, route)) return taken
    const { resendMs } = this
    let bytes = 0
    for (const [entry, { sentAtMs, lifeOnly }] of this.#waiting) {
      if (nowMs - sentAtMs < resendMs) continue
      const record = shippedOf(entry, partOf(entry, lifeOnly), nowMs)
      taken.entries.push(entry)
      taken.records.push(record)
      bytes += roughBytes(record)
      taken.isFull = taken.entries.length === BATCH_RECORDS_MAX || bytes >= BATCH_BYTES
      if (taken.isFull) break
    }
    return taken
  }

  /** Records that a batch was sent with the current state of these entries. */
  sent(seq: number, entries: readonly Entry[], how: Pick<SentBatch, 'atMs' | 'via'>) {
    const records = entries.map(({ record }) => record)
    const lifeOnly = entries.map((entry) => this.#waiting.get(entry)?.lifeOnly === true)
    this.#inFlight.set(seq, { entries, records, lifeOnly, ...how })
    for (const entry of entries) {
      const waiting = this.#waiting.get(entry)
      if (!waiting) continue
      waiting.sentAtMs = how.atMs
      this.#waiting.delete(entry)
      this.#waiting.set(entry, waiting)
    }
  }

  /**
   * Removes the entries of an acknowledged batch. Queues the complete records at `missing` again.
   * Returns the batch; undefined when the acknowledgement is too late.
   */
  acked(seq: number, missing: readonly number[], nowMs: number): SentBatch | undefined {
    const sent = this.#inFlight.get(seq)
    if (!sent) return undefined
    this.#inFlight.delete(seq)
    const fasterMs = this.#roundTripMs - (nowMs - sent.atMs)
    this.#roundTripMs -= fasterMs > 0 ? RECOVERY_WEIGHT * fasterMs : fasterMs
    sent.entries.forEach((entry, at) => {
      if (entry.record !== sent.records[at]) return
      const waiting = this.#waiting.get(entry)
      if (missing.includes(at)) this.#waiting.set(entry, { sentAtMs: NEVER, lifeOnly: false })
      else if (sent.lifeOnly[at] !== true || waiting?.lifeOnly === true) this.#waiting.delete(entry)
    })
    return sent
  }

  /**
   * True when records must wait for a route's batches that are neither acknowledged nor count as
   * lost. Each route has its own window, so that the batches that a broken link has lost do not
   * delay those through a relay.
   */
  #isWindowFull(nowMs: number, { via, isRelayed }: BatchRoute): boolean {
    const sinceMs = nowMs - LOST_AFTER_RESENDS * this.resendMs
    const awaited = [...this.#inFlight.values()].filter(
      (sent) => sent.via === via && sent.atMs > sinceMs,
    )
    // Relayed records share a connection with the relay's own, so they go one batch at a time.
    if (isRelayed && awaited.some(({ entries }) => entries.length > 0)) return true
    return awaited.length >= BATCHES_IN_FLIGHT_MAX
  }

  /** Drops batches that are too old for an acknowledgement. Their entries stay in the queue. */
  #expire(nowMs: number): void {
    for (const [seq, { atMs }] of this.#inFlight) {
      if (nowMs - atMs >= LOST_MS) this.#inFlight.delete(seq)
    }
  }
}

function partOf({ record }: Entry, lifeOnly: boolean): InstanceRecord {
  if (lifeOnly) return { ...EMPTY_RECORD, life: record.life }
  // The content of a tombstone is not needed.
  return isLive(record) || record.life === null ? record : { ...record, content: null }
}

/** Combines the key of an entry, parts of its record, and its hide time if its home is lost. */
export function shippedOf(entry: Entry, record: InstanceRecord, nowMs: number): ShippedRecord {
  const { hideAtMs, hidden } = entry
  const key = instanceKeyOf(entry)
  if (hideAtMs === UNKNOWN || !isLive(entry.record)) return { key, record }
  return { key, record, orphan: { hideInMs: Math.round(hideAtMs - nowMs), hidden } }
}
