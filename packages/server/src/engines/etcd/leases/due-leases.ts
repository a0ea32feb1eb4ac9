/**
 * The order in which a node checks the leases that are due, and how far it is behind. Pure.
 *
 * Two orders take turns. By the shortest ttl, the lock of a dead holder does not wait for thousands
 * of long leases after a node has taken over. By the longest wait, no lease starves while short
 * leases become due faster than the node checks them.
 *
 * @module
 */

import type { ExpiryGrace } from './expiry-grace.ts'
import type { ScheduledLease } from './lease-schedule.ts'

/** More than a node can check between two listings. */
const LISTED_MAX = 10_000

export class DueLeases<Lease extends Pick<ScheduledLease, 'ttlMs' | 'checkAtMs'>> {
  /** When each lease was first found due, until a check of it succeeds. */
  #dueSinceMs = new WeakMap<Lease, number>()
  readonly #checking = new Set<Lease>()
  /** The next lease is the last. */
  #waiting: Lease[] = []
  #lagMs = 0

  /** The longest time for which a lease had been due at the last listing. */
  get lagMs(): number {
    return this.#lagMs
  }

  /** Replaces the waiting leases with those that are due now, and returns their number. */
  list(leases: Iterable<Lease>, grace: Pick<ExpiryGrace, 'protects'>, nowMs: number): number {
    const due: Lease[] = []
    this.#lagMs = 0
    for (const lease of leases) {
      if (lease.checkAtMs > nowMs || grace.protects(lease.ttlMs, nowMs)) {
        this.#dueSinceMs.delete(lease)
        continue
      }
      const sinceMs = this.#dueSinceMs.get(lease)
      if (sinceMs === undefined) this.#dueSinceMs.set(lease, nowMs)
      else this.#lagMs = Math.max(this.#lagMs, nowMs - sinceMs)
      if (!this.#checking.has(lease)) due.push(lease)
    }
    const byWait = due.sort((one, other) => one.checkAtMs - other.checkAtMs)
    const byTtl = byWait.toSorted((one, other) => one.ttlMs - other.ttlMs)
    const turns = byWait.slice(0, LISTED_MAX).flatMap((lease, at) => [lease, byTtl[at] ?? lease])
    this.#waiting = [...new Set(turns)].reverse()
    return this.#waiting.length
  }

  /** Returns the next lease to check. It is not listed again before `finish`. */
  take(): Lease | undefined {
    const lease = this.#waiting.pop()
    if (lease) this.#checking.add(lease)
    return lease
  }

  /** After a failed check, the lease keeps adding to the lag. */
  finish(lease: Lease, outcome: 'checked' | 'failed'): void {
    this.#checking.delete(lease)
    if (outcome === 'checked') this.#dueSinceMs.delete(lease)
  }

  /** Call this when another node checks the leases. */
  clear(): void {
    this.#dueSinceMs = new WeakMap()
    this.#waiting = []
    this.#lagMs = 0
  }
}
