/**
 * A channel that speaks as much of HTTP/2 as the two methods need.
 * `docs/adr/0047-http2-for-nacos.md` says why it is not that of Node.js.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { CALL_PATH, CODES, Status, STREAM_PATH, type Channel, type Receiver } from '../channel.ts'
import { PREFIX_BYTES } from '../payload.ts'
import { BacklogShare, type Backlog } from './backlog.ts'
import { FrameReader, type ReaderClock } from './frame-reader.ts'
import { ACK, ANSWER_HEAD, DATA, END_STREAM, GOAWAY, HEADERS, PING } from './frames.ts'
import { PUSH_PROMISE, RST_STREAM, SETTINGS, TRAILER_OK, trailerOf } from './frames.ts'
import { WINDOW_UPDATE, words, type Frame } from './frames.ts'
import { Fault, HeaderReader } from './hpack.ts'
import { Sender, type Outflow } from './sender.ts'

export interface ChannelOptions {
  readonly messageMaxBytes: number
  readonly backlog: Backlog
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
  /** For how long its current message has been arriving. */
  ticks: number
}

const STREAMS_MAX = 256
const WAITING_MAX_BYTES = 16 * 1_024 * 1_024
/** Of the requests without an answer yet, in messages of the largest size. */
const HELD_MAX_MESSAGES = 4
/** Such a message is never refused for room, so that checks and the results of writes get through. */
const SMALL_BYTES = 4_096
const ARRIVE_WITHIN_TICKS = 30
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
  'Too many bytes wait on this node; make fewer large calls at once, and try again.',
)
const LATE = new Status(CODES.late, `A message must arrive within ${ARRIVE_WITHIN_TICKS} s.`)

export class Http2Channel implements Channel {
  readonly #socket: Socket
  readonly #receiver: Receiver
  readonly #maxBytes: number
  readonly #sender: Sender
  readonly #share: BacklogShare
  readonly #headers = new HeaderReader()
  readonly #streams = new Map<number, Stream>()
  #pushing: Stream | undefined
  #lastId = 0
  /** Calls without an answer yet. They count after their client has cancelled them. */
  #running = 0
  #runningBytes = 0
  #arrivingBytes = 0
  #unconfirmed = 0
  #error = NO_ERROR

  constructor(
    socket: Socket,
    receiver: Receiver,
    { messageMaxBytes, backlog, clock }: ChannelOptions,
  ) {
    this.#socket = socket
    this.#receiver = receiver
    this.#maxBytes = messageMaxBytes
    this.#share = new BacklogShare(backlog)
    this.#sender = new Sender(socket, ({ id }) => this.#streams.delete(id))
    const reader = new FrameReader(socket, clock)
    const take = (frame: Frame): void => this.#take(frame)
    this.#sender.frame({ type: SETTINGS, flags: 0, id: 0, content: OWN_SETTINGS })
    this.#widen(0, WINDOW_BYTES)
    socket.on('drain', () => {
      this.#sender.pumpAll()
      this.#settle()
      receiver.drained()
    })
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
        if (this.#arrivingBytes > 0) this.#compact()
        this.#settle()
      }
    })
    socket.resume()
  }

  get isCongested(): boolean {
    return this.#socket.writableNeedDrain || (this.#pushing?.queue.length ?? 0) > 0
  }

  get isHoarding(): boolean {
    return this.#share.isHoarding
  }

  tick(): void {
    for (const stream of this.#streams.values()) {
      const isPushing = stream === this.#pushing
      const isArriving = isPushing ? stream.length > 0 : !stream.isComplete
      if (!isArriving || (stream.ticks += 1) <= ARRIVE_WITHIN_TICKS) continue
      if (isPushing) return this.#receiver.ended(LATE.message)
      this.#refuse(stream, LATE)
    }
    this.#settle()
    this.#share.tick()
  }

  send(message: Buffer): void {
    if (this.#pushing) this.#sender.data(this.#pushing, message)
  }

  close(status: Status): void {
    if (this.#pushing) this.#sender.headers(this.#pushing.id, trailerOf(status), END_STREAM)
    this.#sender.frame({ type: GOAWAY, flags: 0, id: 0, content: words(this.#lastId, this.#error) })
    this.#sender.flush()
    this.#socket.destroy()
    this.#settle()
  }

  /** Writes what is due, and tells the backlog what is left. */
  #settle(): void {
    this.#sender.flush()
    const waiting = this.#socket.destroyed ? 0 : this.#arrivingBytes + this.#unreadBytes()
    this.#share.set(waiting + this.#runningBytes)
  }

  /** Without pushes: a connection has one at a time, which it shares with all other subscribers. */
  #unreadBytes(): number {
    let bytes = this.#sender.queuedBytes
    if (bytes > 0) for (const push of this.#pushing?.queue ?? []) bytes -= push.length
    return bytes
  }

  /** Copies the beginnings of messages out of their chunks, which they would keep in memory. */
  #compact(): void {
    for (const stream of this.#streams.values()) {
      const { bytes, length } = stream
      if (length === 0 || bytes.buffer.byteLength <= length * 2) continue
      stream.bytes = Buffer.allocUnsafeSlow(length)
      bytes.copy(stream.bytes, 0, 0, length)
    }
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
    // Only the last value holds: the client would refuse data that an earlier one has allowed.
    for (let at = content.length - SETTING_BYTES; at >= 0; at -= SETTING_BYTES) {
      if (content.readUInt16BE(at) !== INITIAL_WINDOW) continue
      this.#sender.setInitialWindow(content.readUInt32BE(at + 2))
      break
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
      ticks: 0,
    }
    this.#streams.set(id, stream)
    if (path === STREAM_PATH && !this.#pushing) {
      this.#pushing = stream
      this.#sender.headers(id, ANSWER_HEAD)
    } else if (path !== CALL_PATH) return this.#refuse(stream, UNKNOWN)
    if (flags & END_STREAM) this.#complete(stream)
  }

  #takeData(stream: Stream | undefined, { flags, content, paddingBytes = 0 }: Frame): void {
    if ((this.#unconfirmed += content.length + paddingBytes) > WINDOW_BYTES / 2) {
      this.#widen(0, this.#unconfirmed)
      this.#unconfirmed = 0
    }
    if (!stream || stream.isComplete) return
    if ((stream.unconfirmed += content.length + paddingBytes) > WINDOW_BYTES / 2) {
      this.#widen(stream.id, stream.unconfirmed)
      stream.unconfirmed = 0
    }
    if (content.length > 0) this.#append(stream, content)
    if (stream.length > SMALL_BYTES) {
      const held = this.#arrivingBytes + this.#runningBytes
      if (held > this.#maxBytes * HELD_MAX_MESSAGES || !this.#share.hasRoom(held))
        return this.#refuse(stream, TOO_MUCH)
    }
    while (stream.length >= PREFIX_BYTES && !this.#socket.destroyed) {
      const { bytes, length } = stream
      const end = PREFIX_BYTES + bytes.readUInt32BE(1)
      if (bytes[0] !== 0) return this.#refuse(stream, COMPRESSED)
      if (end > PREFIX_BYTES + this.#maxBytes) return this.#refuse(stream, TOO_LARGE)
      if (length > end && stream !== this.#pushing) return this.#refuse(stream, NOT_ONE)
      if (length < end || stream !== this.#pushing) break
      stream.ticks = 0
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
    this.#arrivingBytes += content.length
  }

  #keep(stream: Stream, bytes: Buffer): void {
    this.#arrivingBytes += bytes.length - stream.length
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
    if (answer instanceof Promise) void this.#answerLater(stream, answer, length)
    else this.#answer(stream, answer)
  }

  async #answerLater(
    stream: Stream,
    later: Promise<Buffer | Status>,
    requestBytes: number,
  ): Promise<void> {
    this.#running += 1
    this.#runningBytes += requestBytes
    const answer = await later
    this.#running -= 1
    this.#runningBytes -= requestBytes
    if (this.#streams.has(stream.id)) this.#answer(stream, answer)
    this.#settle()
  }

  #answer(stream: Stream, answer: Buffer | Status): void {
    if (answer instanceof Status) return this.#refuse(stream, answer)
    if (answer.length > SMALL_BYTES) {
      const unread = this.#unreadBytes()
      if (unread > WAITING_MAX_BYTES || !this.#share.hasRoom(unread))
        return this.#refuse(stream, TOO_MUCH)
    }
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
