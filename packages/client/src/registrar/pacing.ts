/**
 * How many requests a registrar sends at once, and how long it waits between them.
 *
 * @module
 */

/**
 * The limits of concurrent requests. The limit for cancels is higher, because a node may delay each
 * cancel by 200 ms to wait for a peer.
 */
export const REGISTERS_AT_ONCE = 16
export const CANCELS_AT_ONCE = 64

/** Renewals are up to a fifth early, at random, to spread the load of clients started together. */
const RENEW_JITTER = 0.2

/** Returns the time between two renewals. `spread` is a random number from 0 to 1. */
export function renewalDelayMs(ttlMs: number, spread: number): number {
  return (ttlMs / 3) * (1 - RENEW_JITTER * spread)
}

/** How long registrations are sent one by one after a server or a proxy has rejected a batch. */
export const SINGLY_MS = 60_000

export const RETRY_FIRST_MS = 500
export const RETRY_MAX_MS = 5_000
export const SHUTDOWN_MAX_MS = 3_000
/** The longest sleep, within the range of timers. */
export const IDLE_MS = 3_600_000
