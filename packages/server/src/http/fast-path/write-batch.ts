/**
 * Writes the answers of the fast path in batches. That wakes the readers less often than writing
 * each answer between two requests.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'

/** More answers in a batch would keep their clients idle. */
const BATCH_MAX = 32
/** Limits the long answers that wait in a batch without being counted as unread. */
const CHECKS_MAX = 8

/** Sockets with answers that wait for the end of this turn of the event loop. */
const batch: Socket[] = []
const checks: (() => void)[] = []

/** Holds the next writes to the socket until the batch is written, and then calls `check`. */
export function joinBatch(socket: Socket, check?: () => void): void {
  if (batch.length === BATCH_MAX || checks.length === CHECKS_MAX) writeBatch()
  if (batch.push(socket) === 1) setImmediate(writeBatch)
  if (check) checks.push(check)
  socket.cork()
}

export function writeBatch(): void {
  for (const socket of batch.splice(0)) socket.uncork()
  if (checks.length > 0) for (const check of checks.splice(0)) check()
}
