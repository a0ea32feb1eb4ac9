import type { ExpiryGrace } from './expiry-grace.ts'
import type { ScheduledLease } from './lease-schedule.ts'

/**
 * Returns the leases to check now, with the shortest ttl first. A node that takes over must check
 * every lease, and the lock of a dead holder should not wait for thousands of long leases.
 */
export function dueLeases<Lease extends Pick<ScheduledLease, 'ttlMs' | 'checkAtMs'>>(
  leases: Iterable<Lease>,
  grace: Pick<ExpiryGrace, 'protects'>,
  nowMs: number,
): Lease[] {
  const due: Lease[] = []
  for (const lease of leases) {
    if (lease.checkAtMs <= nowMs && !grace.protects(lease.ttlMs, nowMs)) due.push(lease)
  }
  return due.sort((one, other) => one.ttlMs - other.ttlMs || one.checkAtMs - other.checkAtMs)
}
