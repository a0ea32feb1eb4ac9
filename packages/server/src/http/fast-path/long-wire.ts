/**
 * Writes an answer in parts on the fast path.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { LongBody } from '../frequent-calls.ts'
import { joinBatch } from './write-batch.ts'

export interface LongWire {
  readonly head: string
  readonly parts: LongBody | Buffer
  /** Called when the socket has taken the whole answer. */
  readonly sent?: () => void
}

/** Resolves when the socket has taken the whole answer, or has closed. */
export async function writeLong(socket: Socket, { head, parts, sent }: LongWire): Promise<void> {
  if (Buffer.isBuffer(parts)) await writeAtOnce(socket, head, [parts])
  // A plain socket keeps a reference to the bytes that a slow reader has not taken. TLS keeps a copy.
  else if (!parts.buffers || socket instanceof TLSSocket) await writeInChunks(socket, head, parts)
  else await writeAtOnce(socket, head, parts.buffers)
  if (socket.writable) sent?.()
}

async function writeAtOnce(socket: Socket, head: string, body: readonly Buffer[]): Promise<void> {
  joinBatch(socket)
  socket.write(head, 'latin1')
  for (const bytes of body) socket.write(bytes)
  if (socket.writableNeedDrain) await drained(socket)
}

async function writeInChunks(socket: Socket, head: string, body: LongBody): Promise<void> {
  socket.write(head, 'latin1')
  for await (const chunk of body.chunks()) {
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
