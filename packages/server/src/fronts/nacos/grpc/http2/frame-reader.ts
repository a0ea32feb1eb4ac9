/**
 * Divides the bytes of a connection into frames, and joins the frames of a header block. It stops
 * reading while the client does not read its answers, and when other connections have their turn.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock } from '@rollcall/runtime'
import { CONTINUATION, DATA, END_HEADERS, FRAME_MAX_BYTES, HEAD_BYTES } from './frames.ts'
import { HEADERS, PADDED, WITH_PRIORITY, type Frame } from './frames.ts'
import { Fault } from './hpack.ts'

export type ReaderClock = Pick<Clock, 'after' | 'monotonicMs'>

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const NOT_HTTP2 =
  'the client does not speak gRPC; give it the HTTP port, and the same choice of TLS'
const NO_BYTES = Buffer.alloc(0)
const BLOCK_MAX_FRAMES = 4
const PRIORITY_BYTES = 5
const TURN_MS = 2
/** Node.js reads so much at a time, and after such a chunk reads on before it serves other sockets. */
const FULL_CHUNK_BYTES = 65_536
/** The reader looks at the clock after so many bytes. */
const LOOK_EVERY_BYTES = 1_024

export class FrameReader {
  readonly #socket: Socket
  readonly #clock: ReaderClock
  #rest: Buffer = NO_BYTES
  #hasPreface = false
  /** The end of a turn that the next chunk continues. */
  #untilMs: number | undefined
  /** The frames of a header block that is not complete. */
  #block: Frame[] | undefined

  constructor(socket: Socket, clock: ReaderClock) {
    this.#socket = socket
    this.#clock = clock
  }

  /** Passes frames without their padding. Leaves the rest in the socket if it has to wait. Throws a `Fault`. */
  read(chunk: Buffer, take: (frame: Frame) => void): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    const untilMs = this.#untilMs ?? this.#clock.monotonicMs() + TURN_MS
    this.#untilMs = chunk.length < FULL_CHUNK_BYTES ? undefined : untilMs
    let at = this.#hasPreface ? 0 : this.#skipPreface(bytes)
    for (
      let count = 1, lookedAt = at;
      this.#hasPreface && bytes.length - at >= HEAD_BYTES;
      count += 1
    ) {
      if (this.#socket.destroyed) return
      if (this.#socket.writableNeedDrain) return this.#wait(bytes.subarray(at))
      if (count % 16 === 0 || at - lookedAt > LOOK_EVERY_BYTES) {
        if (this.#clock.monotonicMs() > untilMs) return this.#wait(bytes.subarray(at))
        lookedAt = at
      }
      const length = bytes.readUIntBE(at, 3)
      if (length > FRAME_MAX_BYTES) throw new Fault('a frame is too large')
      const end = at + HEAD_BYTES + length
      if (end > bytes.length) break
      const [type, flags] = [bytes[at + 3] ?? 0, bytes[at + 4] ?? 0]
      const id = bytes.readUInt32BE(at + 5) & 0x7f_ff_ff_ff
      const frame = this.#join(
        unpadded({ type, flags, id, content: bytes.subarray(at + HEAD_BYTES, end) }),
      )
      at = end
      if (frame) take(frame)
    }
    this.#rest = at === bytes.length ? NO_BYTES : bytes.subarray(at)
  }

  #skipPreface(bytes: Buffer): number {
    const start = bytes.subarray(0, PREFACE.length)
    if (!start.equals(PREFACE.subarray(0, start.length))) throw new Fault(NOT_HTTP2)
    this.#hasPreface = start.length === PREFACE.length
    return this.#hasPreface ? start.length : 0
  }

  #wait(rest: Buffer): void {
    const socket = this.#socket
    const resume = (): void => void socket.resume()
    this.#rest = NO_BYTES
    this.#untilMs = undefined
    socket.pause().unshift(rest)
    if (socket.writableNeedDrain) socket.once('drain', resume)
    else this.#clock.after(0, resume)
  }

  #join(frame: Frame): Frame | undefined {
    const first = this.#block?.[0]
    const isLast = (frame.flags & END_HEADERS) !== 0
    if ((frame.type === CONTINUATION) !== (first !== undefined) || (first && first.id !== frame.id))
      throw new Fault('a header block is interrupted')
    if (!first && (frame.type !== HEADERS || isLast)) return frame
    const block = [...(this.#block ?? []), frame]
    if (block.length > BLOCK_MAX_FRAMES) throw new Fault('a header block is too large')
    this.#block = isLast ? undefined : block
    if (!isLast || !first) return undefined
    return { ...first, content: Buffer.concat(block.map(({ content }) => content)) }
  }
}

function unpadded(frame: Frame): Frame {
  const { type, flags, content } = frame
  if ((type !== DATA && type !== HEADERS) || (flags & (PADDED | WITH_PRIORITY)) === 0) return frame
  const isPadded = (flags & PADDED) !== 0
  const start = Number(isPadded) + (type === HEADERS && flags & WITH_PRIORITY ? PRIORITY_BYTES : 0)
  const end = content.length - (isPadded ? (content[0] ?? 0) : 0)
  if (end < start) throw new Fault('the padding of a frame is too long')
  return {
    ...frame,
    content: content.subarray(start, end),
    paddingBytes: content.length - (end - start),
  }
}
