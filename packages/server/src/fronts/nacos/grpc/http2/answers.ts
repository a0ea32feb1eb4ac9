/**
 * Writes gRPC answers to `node:http2` streams.
 *
 * @module
 */

import type { OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import { setImmediate } from 'node:timers'
import type { GrpcStatus } from '../channel.ts'

const HEAD = { ':status': 200, 'content-type': 'application/grpc' }
const WITH_TRAILER = { waitForTrailers: true, sendDate: false }
const WITHOUT_BODY = { endStream: true, sendDate: false }
const OK = { 'grpc-status': '0' }
/**
 * Pushes are written in pieces of this size. TLS copies everything that it is given, so a large
 * push written at once would no longer be shared while it waits.
 */
const PIECE_BYTES = 131_072

/** Whether a stream has closed. Node.js throws if headers are sent on such a stream. */
export function isOver(stream: ServerHttp2Stream): boolean {
  return stream.closed || stream.destroyed
}

/** Whether a call's status has been sent. After that, a reset by the client cancels nothing. */
export function hasStatus({ sentHeaders, sentTrailers }: ServerHttp2Stream): boolean {
  // Despite its type, `sentHeaders` is undefined before the answer.
  const sent: (OutgoingHttpHeaders | undefined)[] = [sentTrailers, sentHeaders]
  return sent.some((headers) => headers?.['grpc-status'] !== undefined)
}

export function answerWith(stream: ServerHttp2Stream, message: Buffer): void {
  stream.respond(HEAD, WITH_TRAILER)
  stream.on('wantTrailers', succeed).end(message)
}

function succeed(this: ServerHttp2Stream): void {
  this.sendTrailers(OK)
}

/** Ends a call with an error status, and tells the client to stop if it is still sending. */
export function failWith(stream: ServerHttp2Stream, status: GrpcStatus): void {
  stream.respond({ ...HEAD, ...trailerOf(status) }, WITHOUT_BODY)
  // In the same turn of the event loop, the reset could overtake the status.
  if (!stream.readableEnded) setImmediate(() => stream.close())
}

/** Returns the trailer for a status. Its message must be printable ASCII without a percent sign. */
function trailerOf({ code, message }: GrpcStatus): OutgoingHttpHeaders {
  return { 'grpc-status': String(code), 'grpc-message': message }
}

/** The sending half of a connection's bidirectional stream. */
export class PushWriter {
  readonly #stream: ServerHttp2Stream
  readonly #onWritten: (message: Buffer) => void
  readonly #queue: Buffer[] = []
  /** How many bytes of the first queued message the stream has taken. */
  #offset = 0

  constructor(stream: ServerHttp2Stream, onWritten: (message: Buffer) => void) {
    this.#stream = stream
    this.#onWritten = onWritten
    stream.respond(HEAD, WITH_TRAILER)
    stream.on('drain', () => this.#pump())
  }

  send(message: Buffer): void {
    this.#queue.push(message)
    this.#pump()
  }

  end(status: GrpcStatus): void {
    const stream = this.#stream
    // A client would report a partly sent message as a protocol error.
    if (isOver(stream) || this.#queue.length > 0) return
    stream.on('wantTrailers', () => stream.sendTrailers(trailerOf(status))).end()
  }

  #pump(): void {
    const stream = this.#stream
    while (stream.writable && stream.writableLength < PIECE_BYTES) {
      const [message] = this.#queue
      if (!message) return
      const piece = message.subarray(this.#offset, this.#offset + PIECE_BYTES)
      this.#offset += piece.length
      if (this.#offset < message.length) stream.write(piece)
      else {
        this.#queue.shift()
        this.#offset = 0
        stream.write(piece, () => this.#onWritten(message))
      }
    }
  }
}
