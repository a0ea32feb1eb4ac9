import { hasCode } from '@rollcall/protocol/errors'
import { LIMITS } from '@rollcall/protocol/limits'
import type { Clock } from '@rollcall/runtime'
import { LEASE_KEYS_LIMIT, type Engine } from '../engine.ts'

/** How long a request is remembered, and for how long a lease accepts new records. */
const REMEMBERED = { keptMs: LIMITS.idempotencyKeptMs, sharedMs: 60_000 }
/** Half of the keys that an engine accepts on a lease. */
const REQUESTS_PER_LEASE = LEASE_KEYS_LIMIT / 2

interface Bucket {
  readonly sinceMs: number
  requests: number
  readonly lease: Promise<number>
}

export interface RequestLeasesOptions {
  readonly engine: Pick<Engine, 'leases'>
  readonly clock: Pick<Clock, 'monotonicMs'>
  /** The minimum lifetime of a key that is attached to a shared lease. */
  readonly keptMs?: number
  /** How long a lease accepts new keys. The lease's ttl is `keptMs` plus `sharedMs`. */
  readonly sharedMs?: number
}

/**
 * Leases for the records of idempotent requests. Records share a lease for up to a minute, or for
 * up to a few thousand records.
 */
export class RequestLeases {
  readonly #options: Required<RequestLeasesOptions>
  #bucket: Bucket | undefined

  constructor(options: RequestLeasesOptions) {
    this.#options = { ...REMEMBERED, ...options }
  }

  /**
   * Runs `act` with the current lease. If that lease no longer exists, for example after a restore,
   * runs `act` again with a new lease.
   */
  async use<T>(act: (lease: number) => Promise<T>): Promise<T> {
    const bucket = this.#current()
    const lease = await bucket.lease
    try {
      return await act(lease)
    } catch (error) {
      if (!hasCode(error, 'lease_not_found') || error.details['lease'] !== lease) throw error
      if (this.#bucket === bucket) this.#bucket = undefined
      return act(await this.#current().lease)
    }
  }

  #current(): Bucket {
    const nowMs = this.#options.clock.monotonicMs()
    if (this.#bucket && this.#hasCapacity(this.#bucket, nowMs)) {
      this.#bucket.requests += 1
      return this.#bucket
    }
    const bucket = { sinceMs: nowMs, requests: 1, lease: this.#grant() }
    this.#bucket = bucket
    bucket.lease.catch(() => {
      if (this.#bucket === bucket) this.#bucket = undefined
    })
    return bucket
  }

  async #grant(): Promise<number> {
    const { engine, keptMs, sharedMs } = this.#options
    return (await engine.leases.grant({ ttlMs: keptMs + sharedMs })).id
  }
  #hasCapacity({ sinceMs, requests }: Bucket, nowMs: number): boolean {
    return nowMs - sinceMs < this.#options.sharedMs && requests < REQUESTS_PER_LEASE
  }
}
