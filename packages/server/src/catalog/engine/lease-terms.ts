/**
 * Checks and errors of leases.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import { LIMITS } from '@rollcall/protocol/limits'
import type { Random } from '@rollcall/runtime'

const SECOND_MS = 1_000
/** Ten days: more than any API grants, with room for what the plane adds. */
export const TTL_MAX_MS = 864_000_000
const HALF_BITS = 26
const HIGH_BITS = 27

/**
 * Returns the ttl that is granted for a requested one: whole seconds, rounded up, at least 2.
 * Throws `invalid_argument`.
 */
export function grantedTtlMs(ttlMs: number): number {
  if (!(ttlMs > 0 && ttlMs <= TTL_MAX_MS)) {
    const message = `A lease's ttl must be above 0 and at most ${TTL_MAX_MS} ms.`
    throw invalidArgument(message, { field: 'ttlMs' })
  }
  return Math.max(LIMITS.leaseTtlMinMs, Math.ceil(ttlMs / SECOND_MS) * SECOND_MS)
}

/** Throws `invalid_argument`. */
export function checkLeaseId(id: number): void {
  if (Number.isSafeInteger(id) && id >= 1) return
  throw invalidArgument('A lease id must be an integer from 1 to 2^53 - 1.', { field: 'lease' })
}

/**
 * Picks a random unused id from 1 to 2^53 - 1. Without `isTaken`, the engine must check that the id
 * is unused.
 */
export function drawLeaseId(random: Random, isTaken?: (id: number) => boolean): number {
  const high = Math.floor(random() * 2 ** HIGH_BITS)
  const low = Math.floor(random() * 2 ** HALF_BITS)
  const id = Math.max(1, high * 2 ** HALF_BITS + low)
  return isTaken?.(id) === true ? drawLeaseId(random, isTaken) : id
}

export function leaseNotFound(id: number): RegistryError {
  const message = `Lease ${id} does not exist or has ended; grant a new one.`
  return new RegistryError('lease_not_found', message, { details: { lease: id } })
}

export function leaseExists(id: number): RegistryError {
  const message = `Lease ${id} already exists; choose another id, or omit it.`
  return new RegistryError('already_exists', message, { details: { lease: id } })
}
