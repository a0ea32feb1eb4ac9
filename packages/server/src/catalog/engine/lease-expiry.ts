/**
 * Expires leases whose deadlines have passed. Time during which the process was paused does not
 * count, because the holders could not renew their leases then.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { Due, LeaseBook } from './lease-book.ts'

/** The interval at which the event loop is checked. */
const CHECK_EVERY_MS = 250
/** A longer delay means that the process was paused. */
const STALL_MS = 250
/** Additional time after a pause, to read the renewals that wait in the sockets. */
const GRACE_MS = 500
/** The maximum number of leases that are expired in one batch. */
const SLICE = 1_000

export interface LeaseExpiryOptions {
  readonly clock: Clock
  readonly book: LeaseBook
  /**
   * Revokes the leases that are still due, each in one revision, and returns the other leases to
   * the `LeaseBook`. Resolves to false if leases cannot be revoked at the moment.
   */
  readonly end: (due: readonly Due[]) => Promise<boolean>
}

export async function expireLeases(
  { clock, book, end }: LeaseExpiryOptions,
  signal: AbortSignal,
): Promise<void> {
  let waitMs = 0
  for (;;) {
    const sinceMs = clock.monotonicMs()
    if (!(await clock.sleep(waitMs, signal))) return
    // Timers run before sockets are read, so read waiting renewals first.
    if (!(await clock.sleep(0, signal))) return
    const pausedMs = clock.monotonicMs() - sinceMs - waitMs
    if (pausedMs > STALL_MS) book.postpone(pausedMs, GRACE_MS)
    waitMs = CHECK_EVERY_MS
    const canEnd = await end(takeDue(book))
    const nextMs = book.nextMs()
    if (canEnd && nextMs !== undefined) {
      waitMs = Math.min(CHECK_EVERY_MS, Math.max(0, nextMs - clock.monotonicMs()))
    }
  }
}

function takeDue(book: LeaseBook): Due[] {
  const due: Due[] = []
  while (due.length < SLICE) {
    const one = book.takeDue()
    if (!one) break
    due.push(one)
  }
  return due
}
