/**
 * A channel that speaks as much of HTTP/2 as the two methods need.
 * `docs/adr/0047-http2-for-nacos.md` says why it is not that of Node.js.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { CALL_PATH, CODES, Status, STREAM_PATH, type Channel, type Receiver } from '../channel.ts'
import { PREFIX_BYTES } from '../payload.ts'
import { FrameReader, type ReaderClock } from './frame-reader.ts'
import { ACK, ANSWER_HEAD, DATA, END_STREAM, GOAWAY, HEADERS, PING } from './frames.ts'
import { PUSH_PROMISE, RST_STREAM, SETTINGS, TRAILER_OK, trailerOf } from './frames.ts'
import { WINDOW_UPDATE, words, type Frame } from './frames.ts'
import { Fault, HeaderReader } from './hpack.ts'
import { Sender, type Outflow } from './sender.ts'

export interface ChannelOptions {
  readonly messageMaxBytes: number
  readonly clock: ReaderClock
}

interface Stream extends Outflow {
  /** Holds the `length` bytes that are no whole message yet. */
  bytes: Buffer
  length: number
  /** Received since the last window update. */
  unconfirmed: number
  /** Whether the client has sent all of its request. */
  isComplete: boolean
}

const STREAMS_MAX = 256
const WAITING_MAX_BYTES = 16 * 1_024 * 1_024
/** Of the requests that are still arriving, in messages of the largest size. */
const HELD_MAX_MESSAGES = 4
const WINDOW_BYTES = 1_024 * 1_024
const [MAX_STREAMS, INITIAL_WINDOW, SETTING_BYTES, SETTINGS_MAX] = [3, 4, 6, 32]
const [NO_ERROR, PROTOCOL_ERROR, REFUSED_STREAM] = [0, 1, 7]
const OWN_SETTINGS = Buffer.from([
  0,
  MAX_STREAMS,
  ...words(STREAMS_MAX),
  0,
  INITIAL_WINDOW,
  ...words(WINDOW_BYTES),
])
const NO_BYTES = Buffer.alloc(0)

const UNKNOWN = new Status(
  CODES.unimplemented,
  'This port has the calls of Nacos, and one stream for each connection.',
)
const NOT_ONE = new Status(CODES.internal, 'A call must have exactly one message.')
const COMPRESSED = new Status(CODES.unimplemented, 'Send the message without compression.')
const TOO_LARGE = new Status(
  CODES.exhausted,
  'The message is too large; send less, or raise limits.catalogBodyMaxBytes.',
)
const TOO_MUCH = new Status(
  CODES.exhausted,
  'Too many bytes of this connection wait; make fewer large calls at once.',
)

export class Http2Channel implements Channel {
  readonly #socket: Socket
  readonly #receiver: Receiver
  readonly #maxBytes: number
  readonly #sender: Sender
  readonly #headers = new HeaderReader()
  readonly #streams = new Map<number, Stream>()
  #pushing: Stream | undefined
  #lastId = 0
  /** Calls without an answer yet. They count after their client has cancelled them. */
  #running = 0
  #heldBytes = 0
  #unconfirmed = 0
  #error = NO_ERROR

  constructor(socket: Socket, receiver: Receiver, { messageMaxBytes, clock }: ChannelOptions) {
    this.#socket = socket
    this.#receiver = receiver
    this.#maxBytes = messageMaxBytes
    this.#sender = new Sender(socket, ({ id }) => this.#streams.delete(id))
    const reader = new FrameReader(socket, clock)
    const take = (frame: Frame): void => this.#take(frame)
    this.#sender.frame({ type: SETTINGS, flags: 0, id: 0, content: OWN_SETTINGS })
    this.#widen(0, WINDOW_BYTES)
    socket.on('drain', () => receiver.drained())
    socket.on('data', (chunk: Buffer) => {
      this.#sender.isBatching = true
      try {
        reader.read(chunk, take)
      } catch (error) {
        if (!(error instanceof Fault)) throw error
        this.#error = PROTOCOL_ERROR
        receiver.ended(error.message)
      } finally {
        this.#sender.isBatching = false
        this.#sender.flush()
      }
    })
    socket.resume()
  }

  get isCongested(): boolean {
    return this.#socket.writableNeedDrain || (this.#pushing?.queue.length ?? 0) > 0
  }

  send(message: Buffer): void {
    if (this.#pushing) this.#sender.data(this.#pushing, message)
  }

  close(status: Status): void {
    if (this.#pushing) this.#sender.headers(this.#pushing.id, trailerOf(status), END_STREAM)
    this.#sender.frame({ type: GOAWAY, flags: 0, id: 0, content: words(this.#lastId, this.#error) })
    this.#sender.flush()
    this.#socket.destroy()
  }

  /** Ignores priorities, unknown frames, and GOAWAY, after which the client closes the connection itself. */
  #take(frame: Frame): void {
    const { type, flags, id, content } = frame
    if (!isWellFormed(frame, this.#lastId)) throw new Fault('a frame is not valid')
    const stream = this.#streams.get(id)
    if (type === DATA) this.#takeData(stream, frame)
    else if (type === HEADERS) this.#takeHeaders(stream, frame)
    else if (type === PING && !(flags & ACK)) this.#sender.frame({ type, flags: ACK, id, content })
    else if (type === SETTINGS && !(flags & ACK)) this.#takeSettings(content)
    else if (type === RST_STREAM && stream) this.#drop(stream)
    else if (type === WINDOW_UPDATE && (stream || id === 0)) {
      this.#sender.grant(stream, content.readUInt32BE() & 0x7f_ff_ff_ff)
      this.#receiver.drained()
    }
  }

  #takeSettings(content: Buffer): void {
    this.#sender.frame({ type: SETTINGS, flags: ACK, id: 0, content: NO_BYTES })
    for (let at = 0; at < content.length; at += SETTING_BYTES) {
      if (content.readUInt16BE(at) === INITIAL_WINDOW)
        this.#sender.setInitialWindow(content.readUInt32BE(at + 2))
    }
    this.#receiver.drained()
  }

  #takeHeaders(known: Stream | undefined, { id, flags, content }: Frame): void {
    const path = this.#headers.pathOf(content)
    if (known) return this.#complete(known)
    if (id <= this.#lastId) return
    this.#lastId = id
    if (Math.max(this.#streams.size, this.#running) >= STREAMS_MAX)
      return this.#cancel(id, REFUSED_STREAM)
    const stream = {
      id,
      credit: 0,
      queue: [],
      trailer: undefined,
      bytes: NO_BYTES,
      length: 0,
      unconfirmed: 0,
      isComplete: false,
    }
    this.#streams.set(id, stream)
    if (path === STREAM_PATH && !this.#pushing) {
      this.#pushing = stream
      this.#sender.headers(id, ANSWER_HEAD)
    } else if (path !== CALL_PATH) return this.#refuse(stream, UNKNOWN)
    if (flags & END_STREAM) this.#complete(stream)
  }

  #takeData(stream: Stream | undefined, { flags, content }: Frame): void {
    if ((this.#unconfirmed += content.length) > WINDOW_BYTES / 2) {
      this.#widen(0, this.#unconfirmed)
      this.#unconfirmed = 0
    }
    if (!stream || stream.isComplete) return
    if ((stream.unconfirmed += content.length) > WINDOW_BYTES / 2) {
      this.#widen(stream.id, stream.unconfirmed)
      stream.unconfirmed = 0
    }
    this.#append(stream, content)
    if (this.#heldBytes > this.#maxBytes * HELD_MAX_MESSAGES) return this.#refuse(stream, TOO_MUCH)
    while (stream.length >= PREFIX_BYTES && !this.#socket.destroyed) {
      const { bytes, length } = stream
      const end = PREFIX_BYTES + bytes.readUInt32BE(1)
      if (bytes[0] !== 0) return this.#refuse(stream, COMPRESSED)
      if (end > PREFIX_BYTES + this.#maxBytes) return this.#refuse(stream, TOO_LARGE)
      if (length < end || stream !== this.#pushing) break
      this.#keep(stream, length === end ? NO_BYTES : bytes.subarray(end, length))
      this.#receiver.receive(bytes.subarray(PREFIX_BYTES, end))
    }
    if (flags & END_STREAM) this.#complete(stream)
  }

  /** A message in one frame is not copied. The room for a longer one doubles. */
  #append(stream: Stream, content: Buffer): void {
    const { bytes, length } = stream
    if (length === 0) return this.#keep(stream, content)
    const needed = length + content.length
    if (needed > bytes.length) stream.bytes = Buffer.concat([bytes.subarray(0, length)], needed * 2)
    stream.bytes.set(content, length)
    stream.length = needed
    this.#heldBytes += content.length
  }

  #keep(stream: Stream, bytes: Buffer): void {
    this.#heldBytes += bytes.length - stream.length
    stream.bytes = bytes
    stream.length = bytes.length
  }

  #complete(stream: Stream): void {
    const { bytes, length, isComplete } = stream
    if (isComplete) return
    stream.isComplete = true
    if (stream === this.#pushing) return this.#receiver.ended()
    if (length < PREFIX_BYTES || length !== PREFIX_BYTES + bytes.readUInt32BE(1))
      return this.#refuse(stream, NOT_ONE)
    this.#keep(stream, NO_BYTES)
    const answer = this.#receiver.call(bytes.subarray(PREFIX_BYTES, length))
    if (answer instanceof Promise) void this.#answerLater(stream, answer)
    else this.#answer(stream, answer)
  }

  async #answerLater(stream: Stream, later: Promise<Buffer | Status>): Promise<void> {
    this.#running += 1
    const answer = await later
    this.#running -= 1
    if (this.#streams.has(stream.id)) this.#answer(stream, answer)
    this.#sender.flush()
  }

  #answer(stream: Stream, answer: Buffer | Status): void {
    if (answer instanceof Status) return this.#refuse(stream, answer)
    if (this.#sender.waitingBytes > WAITING_MAX_BYTES) return this.#refuse(stream, TOO_MUCH)
    this.#sender.headers(stream.id, ANSWER_HEAD)
    stream.trailer = TRAILER_OK
    this.#sender.data(stream, answer)
  }

  #refuse(stream: Stream, status: Status): void {
    if (stream === this.#pushing) throw new Fault(status.message)
    this.#sender.headers(stream.id, Buffer.concat([ANSWER_HEAD, trailerOf(status)]), END_STREAM)
    if (!stream.isComplete) this.#cancel(stream.id, NO_ERROR)
    this.#drop(stream)
  }

  #drop(stream: Stream): void {
    this.#keep(stream, NO_BYTES)
    this.#sender.drop(stream)
    this.#streams.delete(stream.id)
    if (stream !== this.#pushing) return
    this.#pushing = undefined
    this.#receiver.ended()
  }

  #cancel(id: number, code: number): void {
    this.#sender.frame({ type: RST_STREAM, flags: 0, id, content: words(code) })
  }

  #widen(id: number, bytes: number): void {
    this.#sender.frame({ type: WINDOW_UPDATE, flags: 0, id, content: words(bytes) })
  }
}

function isWellFormed({ type, id, content: { length } }: Frame, lastId: number): boolean {
  if (type === HEADERS) return id % 2 === 1
  if (type === DATA) return id > 0 && id <= lastId
  if (type === RST_STREAM) return id > 0 && length === 4
  if (type === WINDOW_UPDATE) return length === 4
  if (type === PING) return id === 0 && length === 8
  if (type !== SETTINGS) return type !== PUSH_PROMISE
  return id === 0 && length % SETTING_BYTES === 0 && length <= SETTINGS_MAX * SETTING_BYTES
}
