/**
 * The changes that are queued for one peer. The queue is a set of entries and not a list of
 * changes, since only the newest state of a record is ever sent.
 *
 * @module
 */

import { getOrAdd } from '@rollcall/runtime'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { EMPTY_RECORD, isLive, type InstanceRecord } from '../record/record.ts'
import {
  BACKLOG_AFTER_MS,
  BATCH_BYTES,
  BATCH_RECORDS_MAX,
  BATCHES_IN_FLIGHT_MAX,
  OUTBOX_MAX,
  RESEND_MAX_MS,
  RESEND_MS,
  WINDOW_MAX_BYTES,
} from './constants.ts'
import { SendWindow } from './send-window.ts'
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
  /** True if the receiver recognizes a backlog only by batches of `BATCH_RECORDS_MAX` records. */
  readonly needsFullBatches: boolean
  /**
   * False if nothing arrives from the receiver. Missing acknowledgements then say nothing about the
   * speed of the route, or about the records that the receiver lacks.
   */
  readonly isHeard: boolean
}

/** The content of the next batch. */
export interface NextBatch {
  readonly entries: readonly Entry[]
  /** The parts of each record that are sent. */
  readonly records: readonly ShippedRecord[]
  /** The approximate size of the records. */
  readonly bytes: number
  /** True when it has reached its limit of records or bytes, so the queue may contain more. */
  readonly isFull: boolean
}

/** A batch that was sent. */
export interface SentBatch {
  readonly entries: readonly Entry[]
  readonly records: readonly InstanceRecord[]
  /** True for each record of which only the life was sent. */
  readonly lifeOnly: readonly boolean[]
  readonly bytes: number
  readonly isFull: boolean
  /** The bytes in flight on its route when it had been sent, including its own. */
  readonly loadBytes: number
  readonly atMs: number
  /** The node that it was sent to first: the peer itself, or a relay. */
  readonly via: string
}

export const EMPTY_BATCH: NextBatch = { entries: [], records: [], bytes: 0, isFull: false }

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
  /** The window of each route, by its first hop. */
  readonly #windows = new Map<string, SendWindow>()
  readonly #sizeMax: number
  /** Plane time since which every batch was full; unknown if the last one was not. */
  #fullSinceMs = UNKNOWN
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

  /** True when every batch has been full for `BACKLOG_AFTER_MS`, so that changes have to wait. */
  hasBacklog(nowMs: number): boolean {
    return this.#fullSinceMs !== UNKNOWN && nowMs - this.#fullSinceMs >= BACKLOG_AFTER_MS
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
  take(nowMs: number, { via, needsFullBatches, isHeard }: BatchRoute): NextBatch {
    this.#expire(nowMs)
    const windowBytes = isHeard ? this.#windowOf(via).bytes : WINDOW_MAX_BYTES
    const awaited = this.#awaited(via, nowMs)
    if (awaited.length >= BATCHES_IN_FLIGHT_MAX || bytesOf(awaited) >= windowBytes)
      return EMPTY_BATCH
    const bytesMax = needsFullBatches ? BATCH_BYTES : windowBytes / BATCHES_IN_FLIGHT_MAX
    const taken = { ...EMPTY_BATCH, entries: [] as Entry[], records: [] as ShippedRecord[] }
    const { resendMs } = this
    for (const [entry, { sentAtMs, lifeOnly }] of this.#waiting) {
      if (nowMs - sentAtMs < resendMs) continue
      const record = shippedOf(entry, partOf(entry, lifeOnly), nowMs)
      taken.entries.push(entry)
      taken.records.push(record)
      taken.bytes += roughBytes(record)
      taken.isFull = taken.entries.length === BATCH_RECORDS_MAX || taken.bytes >= bytesMax
      if (taken.isFull) break
    }
    if (!taken.isFull || !isHeard) this.#fullSinceMs = UNKNOWN
    else if (this.#fullSinceMs === UNKNOWN) this.#fullSinceMs = nowMs
    return taken
  }

  /** Records that a batch was sent with the current state of these entries. */
  sent(
    seq: number,
    { entries, bytes, isFull }: NextBatch,
    how: Pick<SentBatch, 'atMs' | 'via'>,
  ): void {
    const records = entries.map(({ record }) => record)
    const lifeOnly = entries.map((entry) => this.#waiting.get(entry)?.lifeOnly === true)
    const loadBytes = bytesOf(this.#awaited(how.via, how.atMs)) + bytes
    this.#inFlight.set(seq, { entries, records, lifeOnly, bytes, isFull, loadBytes, ...how })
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
    this.#windowOf(sent.via).acked(sent.loadBytes, nowMs - sent.atMs)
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

  #windowOf(via: string): SendWindow {
    return getOrAdd(this.#windows, via, () => new SendWindow())
  }

  /**
   * Returns the batches with records on a route that are neither acknowledged nor count as lost.
   * Those on other routes do not count, so that a broken link does not delay a relay.
   */
  #awaited(via: string, nowMs: number): SentBatch[] {
    const sinceMs = nowMs - LOST_AFTER_RESENDS * this.resendMs
    return [...this.#inFlight.values()].filter(
      (sent) => sent.via === via && sent.atMs > sinceMs && sent.entries.length > 0,
    )
  }

  /** Drops batches that are too old for an acknowledgement. Their entries stay in the queue. */
  #expire(nowMs: number): void {
    for (const [seq, { atMs, via }] of this.#inFlight) {
      if (nowMs - atMs < LOST_MS) continue
      this.#inFlight.delete(seq)
      this.#windowOf(via).lost()
    }
  }
}

function bytesOf(batches: readonly SentBatch[]): number {
  return batches.reduce((sum, { bytes }) => sum + bytes, 0)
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
