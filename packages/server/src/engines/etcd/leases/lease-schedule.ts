/**
 * Follows the records of all leases, and knows for each lease the earliest time at which it can be due.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { EtcdFailure } from '../client/etcd-failure.ts'
import { EVENT, type EtcdKeyValue } from '../client/messages.ts'
import type { ContentLocation } from '../generation.ts'
import type { EtcdParts } from '../local-state.ts'
import type { Reader } from '../reader.ts'
import { watchStream } from '../watch-stream.ts'
import { decodeLeaseRecord } from './lease-record.ts'

const RETRY_AFTER_MS = 250
/** Finite, so that the times of checks can be subtracted. */
const LONG_AGO_MS = Number.MIN_SAFE_INTEGER

export interface ScheduledLease {
  readonly place: ContentLocation
  readonly id: number
  readonly ttlMs: number
  /** On the monotonic clock. */
  checkAtMs: number
}

export interface LeaseScheduleOptions extends EtcdParts {
  readonly reader: Reader
}

/** How far the records have been read. */
interface Position {
  readonly place: ContentLocation
  revision: number
}

export class LeaseSchedule {
  readonly #options: LeaseScheduleOptions
  readonly #leases = new Map<number, ScheduledLease>()
  #position: Position | undefined

  constructor(options: LeaseScheduleOptions) {
    this.#options = options
  }

  get leases(): ReadonlyMap<number, ScheduledLease> {
    return this.#leases
  }

  /** Saves the check of a lease whose renewal this node has sent at `sentMs`, and confirmed. */
  noteRenewal(id: number, sentMs: number): void {
    const lease = this.#leases.get(id)
    if (lease) lease.checkAtMs = Math.max(lease.checkAtMs, sentMs + lease.ttlMs)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { local, clock } = this.#options
    do {
      if (!local.isOpen) continue
      try {
        if (this.#position?.place.generation !== local.generation) await this.#load()
        if (this.#position) await this.#follow(this.#position, signal)
      } catch (error) {
        if (!(error instanceof EtcdFailure || error instanceof RegistryError)) throw error
        if (error instanceof EtcdFailure && error.kind === 'compacted') this.#position = undefined
      }
    } while (await clock.sleep(RETRY_AFTER_MS, signal))
  }

  async #load(): Promise<void> {
    const { reader } = this.#options
    const { place, revision } = await reader.newest()
    const records = place.keyspace.leases(place.generation.number)
    this.#leases.clear()
    for await (const chunk of reader.chunks(records, { revision })) {
      for (const stored of chunk) this.#add(place, stored, LONG_AGO_MS)
    }
    this.#position = { place, revision }
  }

  async #follow(position: Position, signal: AbortSignal): Promise<void> {
    const { place, revision: loaded } = position
    const { keyspace, generation } = place
    const start = { ...keyspace.leases(generation.number), start_revision: loaded + 1 }
    for await (const { events } of watchStream(this.#options, start, [signal])) {
      // The stream ends only at a later change of the generation. Its first response has no events.
      if (this.#options.local.generation !== generation) return
      for (const { type, kv } of events) {
        // Some releases of etcd also send earlier revisions.
        if (Number(kv.mod_revision) <= loaded) continue
        position.revision = Number(kv.mod_revision)
        if (type === EVENT.put) this.#add(place, kv, this.#options.clock.monotonicMs())
        else this.#leases.delete(keyspace.leaseOf(generation.number, kv.key))
      }
    }
  }

  #add(place: ContentLocation, stored: EtcdKeyValue, grantedAtMs: number): void {
    const id = place.keyspace.leaseOf(place.generation.number, stored.key)
    const { ttlMs } = decodeLeaseRecord(stored)
    // The watch may be late, so the first check does not wait for the whole ttl.
    const checkAtMs = grantedAtMs + ttlMs / 2
    if (!this.#leases.has(id)) this.#leases.set(id, { place, id, ttlMs, checkAtMs })
  }
}
