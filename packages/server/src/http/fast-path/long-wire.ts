/**
 * Writes an answer in parts on the fast path.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { LongBody } from '../frequent-calls.ts'

export interface LongWire {
  readonly head: string
  readonly parts: LongBody | Buffer
  /** Called when the socket has taken the whole answer. */
  readonly sent?: () => void
}

/** Resolves when the socket has taken the whole answer, or has closed. */
export async function writeLong(socket: Socket, { head, parts, sent }: LongWire): Promise<void> {
  socket.write(head, 'latin1')
  for await (const chunk of Buffer.isBuffer(parts) ? [parts] : parts.chunks()) {
    if (!socket.writable) return
    if (!socket.write(chunk)) await drained(socket)
  }
  sent?.()
}

function drained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      socket.off('drain', end).off('close', end)
      resolve()
    }
    socket.on('drain', end).on('close', end)
  })
}
