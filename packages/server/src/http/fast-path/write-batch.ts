/**
 * Writes the answers of the fast path in a row. That wakes their readers less often than writing each
 * between two requests.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'

/** More answers in a batch would keep their clients idle. */
const BATCH_MAX = 32

/** Sockets with answers that wait for the end of this turn of the event loop. */
const batch: Socket[] = []

/** Holds the next writes to the socket until the batch is written. */
export function joinBatch(socket: Socket): void {
  if (batch.length === BATCH_MAX) writeBatch()
  if (batch.push(socket) === 1) setImmediate(writeBatch)
  socket.cork()
}

export function writeBatch(): void {
  for (const socket of batch.splice(0)) socket.uncork()
}
