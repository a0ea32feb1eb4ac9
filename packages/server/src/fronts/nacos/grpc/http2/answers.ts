/**
 * Writes the answers of gRPC on streams of `node:http2`.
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
/** TLS copies all that it is given, so a large push would no longer be shared while it waits. */
const PIECE_BYTES = 131_072

/** Node.js throws if such a stream gets headers. */
export function isOver(stream: ServerHttp2Stream): boolean {
  return stream.closed || stream.destroyed
}

/** Whether a call has got its status, so that a reset by its client cancels nothing. */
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

/** Also tells the client to stop, if it is still sending. */
export function failWith(stream: ServerHttp2Stream, status: GrpcStatus): void {
  stream.respond({ ...HEAD, ...trailerOf(status) }, WITHOUT_BODY)
  // In the same turn, the reset could overtake the status.
  if (!stream.readableEnded) setImmediate(() => stream.close())
}

/** The message is printable ASCII without a percent sign. */
function trailerOf({ code, message }: GrpcStatus): OutgoingHttpHeaders {
  return { 'grpc-status': String(code), 'grpc-message': message }
}

/** The sending half of the stream of a connection. */
export class PushWriter {
  readonly #stream: ServerHttp2Stream
  readonly #queue: Buffer[] = []

  constructor(stream: ServerHttp2Stream, drained: () => void) {
    this.#stream = stream
    stream.respond(HEAD, WITH_TRAILER)
    stream.on('drain', () => {
      this.#pump()
      drained()
    })
  }

  get isCongested(): boolean {
    return this.#queue.length > 0 || this.#stream.writableLength >= PIECE_BYTES
  }

  send(message: Buffer): void {
    this.#queue.push(message)
    this.#pump()
  }

  end(status: GrpcStatus): void {
    const stream = this.#stream
    // A client would report half a message as an error of the protocol.
    if (isOver(stream) || this.#queue.length > 0) return
    stream.on('wantTrailers', () => stream.sendTrailers(trailerOf(status))).end()
  }

  #pump(): void {
    const stream = this.#stream
    const queue = this.#queue
    for (let bytes = queue[0]; bytes && stream.writableLength < PIECE_BYTES; bytes = queue[0]) {
      if (bytes.length > PIECE_BYTES) queue[0] = bytes.subarray(PIECE_BYTES)
      else queue.shift()
      if (stream.writable) stream.write(bytes.subarray(0, PIECE_BYTES))
    }
  }
}
