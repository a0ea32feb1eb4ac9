/**
 * Writes the frames of a connection, within the windows that the client has granted. It copies
 * no more than the socket takes, so a large message stays shared while it waits.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { DATA, encodeFrames, END_HEADERS, END_STREAM, HEADERS, type Frame } from './frames.ts'
import { FIRST_WINDOW_BYTES, FRAME_MAX_BYTES } from './frames.ts'
import { Fault } from './hpack.ts'

/** The sending half of a stream. */
export interface Outflow {
  readonly id: number
  /** The window, less the initial one of the connection. */
  credit: number
  readonly queue: Buffer[]
  /** Follows the queue, and ends the stream. */
  trailer: Buffer | undefined
}

const WINDOW_MAX_BYTES = 2 ** 31 - 1
const BATCH_MAX_BYTES = 65_536

export class Sender {
  /** While it is set, frames wait for `flush`, so that the answers to one chunk take one write. */
  isBatching = false
  readonly #socket: Socket
  readonly #onEnd: (flow: Outflow) => void
  readonly #blocked = new Set<Outflow>()
  #frames: Frame[] = []
  #batchBytes = 0
  #queuedBytes = 0
  #window = FIRST_WINDOW_BYTES
  #initialWindow = FIRST_WINDOW_BYTES

  /** Calls `onEnd` when the trailer of a stream is on its way. */
  constructor(socket: Socket, onEnd: (flow: Outflow) => void) {
    this.#socket = socket
    this.#onEnd = onEnd
  }

  /** The bytes in the queues of all streams. */
  get queuedBytes(): number {
    return this.#queuedBytes
  }

  frame(frame: Frame): void {
    this.#frames.push(frame)
    this.#batchBytes += frame.content.length
  }

  headers(id: number, content: Buffer, flags: number = 0): void {
    this.frame({ type: HEADERS, flags: END_HEADERS | flags, id, content })
  }

  data(flow: Outflow, bytes: Buffer): void {
    flow.queue.push(bytes)
    this.#queuedBytes += bytes.length
    this.#pump(flow)
    if (!this.isBatching) this.flush()
  }

  /** Without a flow, widens the window of the connection. */
  grant(flow: Outflow | undefined, bytes: number): void {
    const window = flow ? (flow.credit += bytes) + this.#initialWindow : (this.#window += bytes)
    if (bytes === 0 || window > WINDOW_MAX_BYTES) throw new Fault('a window update is not valid')
    if (flow && this.#blocked.has(flow)) this.#pump(flow)
    else if (!flow) this.pumpAll()
  }

  setInitialWindow(bytes: number): void {
    if (bytes > WINDOW_MAX_BYTES) throw new Fault('a window is too large')
    this.#initialWindow = bytes
    this.pumpAll()
  }

  drop(flow: Outflow): void {
    for (const bytes of flow.queue.splice(0)) this.#queuedBytes -= bytes.length
    this.#blocked.delete(flow)
  }

  flush(): void {
    if (this.#frames.length === 0) return
    if (this.#socket.writable) this.#socket.write(encodeFrames(this.#frames))
    this.#frames = []
    this.#batchBytes = 0
  }

  pumpAll(): void {
    for (const flow of this.#blocked) this.#pump(flow)
  }

  #pump(flow: Outflow): void {
    const { id, queue } = flow
    for (let bytes = queue[0]; bytes; bytes = queue[0]) {
      const room = Math.min(this.#window, flow.credit + this.#initialWindow, FRAME_MAX_BYTES)
      if (room <= 0 || this.#socket.writableLength > BATCH_MAX_BYTES)
        return void this.#blocked.add(flow)
      const content = bytes.length <= room ? bytes : bytes.subarray(0, room)
      if (content === bytes) queue.shift()
      else queue[0] = bytes.subarray(room)
      this.#window -= content.length
      this.#queuedBytes -= content.length
      flow.credit -= content.length
      this.frame({ type: DATA, flags: 0, id, content })
      if (this.#batchBytes > BATCH_MAX_BYTES) this.flush()
    }
    this.#blocked.delete(flow)
    if (!flow.trailer) return
    this.headers(id, flow.trailer, END_STREAM)
    this.#onEnd(flow)
  }
}
