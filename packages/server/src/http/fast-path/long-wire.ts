/**
 * Writes a long answer on the fast path.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { UnreadAnswers } from '../connections/unread-answers.ts'
import type { LongBody } from '../frequent-calls.ts'
import { joinBatch } from './write-batch.ts'

export interface LongWire {
  readonly head: Buffer
  readonly parts: LongBody | Buffer
  /** Stops counting the answer as unread. Absent if the answer is not counted yet. */
  readonly release?: () => void
}

const UNCOUNTED_MAX_BYTES = 2 * 1_024 * 1_024

/** Whether `writeUncounted` may write the answer. */
export function mayGoUncounted(wire: LongWire, socket: Socket): boolean {
  return wire.parts.length <= UNCOUNTED_MAX_BYTES && fitsOneWrite(wire, socket)
}

/** Whether the answer can be given to the socket with one write. */
function fitsOneWrite({ parts }: LongWire, socket: Socket): boolean {
  // A plain socket keeps a reference to the bytes that a slow reader has not taken. TLS keeps a copy.
  return Buffer.isBuffer(parts) || (parts.buffers !== undefined && !(socket instanceof TLSSocket))
}

/** Resolves when the socket has taken the whole answer, or has closed. */
export async function writeLong(socket: Socket, wire: LongWire): Promise<void> {
  const { head, parts } = wire
  try {
    if (Buffer.isBuffer(parts) || fitsOneWrite(wire, socket)) {
      joinBatch(socket)
      writeAtOnce(socket, wire)
      if (socket.writableNeedDrain) await drained(socket)
    } else await writeInChunks(socket, head, parts)
  } finally {
    wire.release?.()
  }
}

export interface SlowReading {
  readonly unread: Pick<UnreadAnswers, 'track'>
  /** Gets a promise that resolves when the socket has taken the rest, or has closed. */
  readonly onSlow: (taken: Promise<void>) => void
}

/**
 * Writes an answer that fits in one write and is not counted as unread yet. The operating system
 * usually takes all of it, so it is counted only if a part remains. That saves the cost of counting
 * for readers that keep up.
 */
export function writeUncounted(socket: Socket, wire: LongWire, reading: SlowReading): void {
  joinBatch(socket, () => {
    if (socket.writableLength === 0 || socket.destroyed) return
    const release = reading.unread.track({ socket, body: wire.parts, bytes: wire.parts.length })
    reading.onSlow(drained(socket).finally(release))
  })
  writeAtOnce(socket, wire)
}

function writeAtOnce(socket: Socket, { head, parts }: LongWire): void {
  socket.write(head)
  for (const bytes of Buffer.isBuffer(parts) ? [parts] : (parts.buffers ?? [])) socket.write(bytes)
}

async function writeInChunks(socket: Socket, head: Buffer, body: LongBody): Promise<void> {
  socket.write(head)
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
