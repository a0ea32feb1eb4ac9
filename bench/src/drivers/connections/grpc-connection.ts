/**
 * A gRPC connection for load. It writes the frames of HTTP/2 itself, since a client of `node:http2`
 * needs more CPU time for a call than the servers that it measures. It does not decode headers.
 *
 * @module
 */

import { connect, type Socket } from 'node:net'
import { ConnectionLost } from './connection-lost.ts'

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const HEAD_BYTES = 9
const MESSAGE_HEAD_BYTES = 5
const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, window: 8 }
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 }
const INITIAL_WINDOW_SETTING = 4
const FIRST_WINDOW_BYTES = 65_535
/** As grpc-java. */
const WINDOW_BYTES = 1_048_576
/** In the static table of HPACK: `:method: POST`, `:scheme: http`, and the size of the table. */
const STATIC = { post: 3, http: 6, size: 61 }

interface Ends {
  readonly port: number
  readonly localAddress?: string
}

interface Stream {
  bytes: Buffer
  readonly onMessage: (message: Buffer) => void
}

export class GrpcConnection {
  readonly #socket: Socket
  readonly #headers: readonly string[]
  /** The dynamic table of HPACK, newest first. It never fills up. */
  readonly #indexed: string[] = []
  readonly #streams = new Map<number, Stream>()
  #nextId = 1
  #unread: Buffer = Buffer.alloc(0)
  #receivedBytes = 0
  #sendableBytes = FIRST_WINDOW_BYTES

  /** `headers` are lines with names in lower case. `onFailure` is not called after `close`. */
  constructor(
    { port, localAddress = '127.0.0.1' }: Ends,
    headers: readonly string[],
    onFailure: (error: Error) => void,
  ) {
    this.#headers = [`:authority: 127.0.0.1:${port}`, ...headers]
    this.#socket = connect({ port, host: '127.0.0.1', localAddress, noDelay: true })
    this.#socket.on('error', onFailure)
    this.#socket.on('end', () => {
      onFailure(new ConnectionLost('The server has closed a connection.'))
    })
    this.#socket.on('data', (bytes: Buffer) => {
      this.#read(bytes)
    })
    const setting = Buffer.concat([Buffer.of(0, INITIAL_WINDOW_SETTING), uint32(WINDOW_BYTES)])
    const more = uint32(WINDOW_BYTES - FIRST_WINDOW_BYTES)
    this.#write(PREFACE, frame([TYPE.settings, 0, 0], setting), frame([TYPE.window, 0, 0], more))
  }

  /** `message` has the frame of gRPC. */
  call(path: string, message: Buffer, onAnswer: (message: Buffer) => void): void {
    const [id, headers] = this.#open(path, onAnswer)
    this.#write(headers, this.#data(id, FLAG.endStream, message))
  }

  /** Returns the function that sends a message on the new stream. */
  stream(path: string, onMessage: (message: Buffer) => void): (message: Buffer) => void {
    const [id, headers] = this.#open(path, onMessage)
    this.#write(headers)
    return (message) => {
      this.#write(this.#data(id, 0, message))
    }
  }

  close(): void {
    this.#socket.destroy()
  }

  #open(path: string, onMessage: Stream['onMessage']): [id: number, headers: Buffer] {
    const id = this.#nextId
    this.#nextId += 2
    this.#streams.set(id, { bytes: Buffer.alloc(0), onMessage })
    const [authority = '', ...others] = this.#headers
    const block = [
      ...this.#encode(authority),
      ...this.#encode(`:path: ${path}`),
      0x80 | STATIC.post,
      0x80 | STATIC.http,
      ...others.flatMap((line) => this.#encode(line)),
    ]
    return [id, frame([TYPE.headers, FLAG.endHeaders, id], Buffer.from(block))]
  }

  /** Names and values must be shorter than 127 bytes. */
  #encode(line: string): number[] {
    const at = this.#indexed.indexOf(line)
    if (at >= 0) return [0x80 | (STATIC.size + 1 + at)]
    this.#indexed.unshift(line)
    return [0x40, ...line.split(': ').flatMap((text) => [text.length, ...Buffer.from(text)])]
  }

  #data(id: number, flags: number, message: Buffer): Buffer {
    this.#sendableBytes -= message.length
    if (this.#sendableBytes < 0)
      this.#socket.destroy(new Error('The window of the server is full.'))
    return frame([TYPE.data, flags, id], message)
  }

  #write(...frames: readonly Buffer[]): void {
    this.#socket.write(Buffer.concat(frames))
  }

  #read(bytes: Buffer): void {
    let rest = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes])
    while (rest.length >= HEAD_BYTES && rest.length >= HEAD_BYTES + rest.readUIntBE(0, 3)) {
      const end = HEAD_BYTES + rest.readUIntBE(0, 3)
      this.#take(rest, rest.subarray(HEAD_BYTES, end))
      rest = rest.subarray(end)
    }
    this.#unread = rest
  }

  #take(head: Buffer, body: Buffer): void {
    const [type, flags, id] = [head.readUInt8(3), head.readUInt8(4), head.readUInt32BE(5)]
    const isAck = (flags & FLAG.ack) !== 0
    if (type === TYPE.data) this.#takeData(id, body)
    else if (type === TYPE.headers && flags & FLAG.endStream) this.#streams.delete(id)
    else if (type === TYPE.window && id === 0) this.#sendableBytes += body.readUInt32BE(0)
    else if (type === TYPE.settings && !isAck) this.#write(frame([type, FLAG.ack, 0], Buffer.of()))
    else if (type === TYPE.ping && !isAck) this.#write(frame([type, FLAG.ack, 0], body))
    else if (type === TYPE.goAway || (type === TYPE.reset && this.#streams.has(id))) {
      this.#socket.destroy(
        new ConnectionLost(`The server sent frame ${type}: ${body.toString('hex')}`),
      )
    }
  }

  /** The window of a stream is not renewed: no stream of a run receives that much. */
  #takeData(id: number, body: Buffer): void {
    this.#receivedBytes += body.length
    if (this.#receivedBytes > WINDOW_BYTES / 2) {
      this.#write(frame([TYPE.window, 0, 0], uint32(this.#receivedBytes)))
      this.#receivedBytes = 0
    }
    const stream = this.#streams.get(id)
    if (!stream) return
    let rest = stream.bytes.length === 0 ? body : Buffer.concat([stream.bytes, body])
    while (rest.length >= MESSAGE_HEAD_BYTES) {
      const end = MESSAGE_HEAD_BYTES + rest.readUInt32BE(1)
      if (rest.length < end) break
      stream.onMessage(rest.subarray(MESSAGE_HEAD_BYTES, end))
      rest = rest.subarray(end)
    }
    stream.bytes = rest
  }
}

function frame([type, flags, id]: readonly [number, number, number], body: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + body.length)
  bytes.writeUIntBE(body.length, 0, 3)
  bytes.writeUInt8(type, 3)
  bytes.writeUInt8(flags, 4)
  bytes.writeUInt32BE(id, 5)
  body.copy(bytes, HEAD_BYTES)
  return bytes
}

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32BE(value)
  return bytes
}
