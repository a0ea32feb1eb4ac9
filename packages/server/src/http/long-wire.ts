/**
 * Writes an answer in parts on the fast path.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { LongBody } from './frequent-calls.ts'

export interface LongWire {
  readonly head: string
  readonly parts: LongBody
}

/** Resolves when the socket has taken the whole answer, or has closed. */
export async function writeLong(socket: Socket, { head, parts }: LongWire): Promise<void> {
  socket.write(head, 'latin1')
  for await (const chunk of parts.chunks()) {
    if (!socket.writable) return
    if (!socket.write(chunk)) await drained(socket)
  }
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
