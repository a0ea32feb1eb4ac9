/**
 * A channel on the HTTP/2 server of Node.js.
 *
 * @module
 */

import { createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import { andThen } from '@rollcall/runtime'
import { CALL_PATH, CODES, Status, STREAM_PATH, type Channel, type Receiver } from './channel.ts'
import { PREFIX_BYTES } from './payload.ts'

const HEAD = { ':status': 200, 'content-type': 'application/grpc' }
const UNKNOWN = new Status(CODES.unimplemented, 'This port has only the two methods of Nacos.')
const server = createServer({ settings: { maxConcurrentStreams: 256 } })

export class NodeChannel implements Channel {
  readonly #socket: Socket
  readonly #receiver: Receiver
  readonly #maxBytes: number
  #stream: ServerHttp2Stream | undefined

  constructor(socket: Socket, receiver: Receiver, maxBytes: number) {
    this.#socket = socket
    this.#receiver = receiver
    this.#maxBytes = maxBytes
    server.once('session', (session: ServerHttp2Session) => {
      session.on('error', () => receiver.ended())
      session.on('close', () => receiver.ended())
      session.on('stream', (stream, headers) => this.#open(stream, headers[':path']))
    })
    server.emit('connection', socket)
  }

  get isCongested(): boolean {
    return this.#stream?.writableNeedDrain === true
  }

  send(message: Buffer): void {
    this.#stream?.write(message)
  }

  close(): void {
    this.#socket.destroy()
  }

  #open(stream: ServerHttp2Stream, path: string | undefined): void {
    stream.on('error', () => {})
    if (path === CALL_PATH) {
      this.#read(stream, (message) => {
        void andThen(this.#receiver.call(message), (answer) => finish(stream, answer))
      })
    } else if (path === STREAM_PATH && !this.#stream) {
      this.#stream = stream
      stream.respond(HEAD)
      stream.on('drain', () => this.#receiver.drained())
      stream.on('end', () => this.#receiver.ended())
      this.#read(stream, (message) => this.#receiver.receive(message))
    } else finish(stream, UNKNOWN)
  }

  #read(stream: ServerHttp2Stream, take: (message: Buffer) => void): void {
    let bytes: Buffer | undefined
    stream.on('data', (chunk: Buffer) => {
      bytes = bytes?.length ? Buffer.concat([bytes, chunk]) : chunk
      while (bytes.length >= PREFIX_BYTES) {
        const end = PREFIX_BYTES + bytes.readUInt32BE(1)
        if (end > this.#maxBytes) return this.#receiver.ended('a message is too large')
        if (bytes.length < end) return
        take(bytes.subarray(PREFIX_BYTES, end))
        bytes = bytes.subarray(end)
      }
    })
  }
}

function finish(stream: ServerHttp2Stream, answer: Buffer | Status): void {
  if (stream.destroyed || stream.headersSent) return
  if (answer instanceof Status) {
    const status = { 'grpc-status': answer.code, 'grpc-message': encodeURI(answer.message) }
    return stream.respond({ ...HEAD, ...status }, { endStream: true })
  }
  stream.respond(HEAD, { waitForTrailers: true })
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }))
  stream.end(answer)
}
