/**
 * A port with the channel of gRPC alone, and clients that its tests control.
 *
 * @module
 */

import { once } from 'node:events'
import { connect as connectHttp2, type ClientHttp2Stream, type Settings } from 'node:http2'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { setImmediate } from 'node:timers'
import { andThen, UNLIMITED_MEMORY } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { CALL_PATH, CLOSED, type Receiver } from '../../fronts/nacos/grpc/channel.ts'
import { Http2Channel, type ChannelOptions } from '../../fronts/nacos/grpc/http2/http2-channel.ts'
import type { Http2Receiver } from '../../fronts/nacos/grpc/http2/receiver.ts'
import { soon } from '../soon.ts'

/** The server's end of a connection. */
export interface Served {
  readonly socket: Socket
  readonly channel: Http2Channel
  readonly calls: Buffer[]
  readonly messages: Buffer[]
  readonly released: Buffer[]
  /** `left`, `lost`, `cut off`, or the fault. */
  end: string | undefined
}

export function withPrefix(bytes: Buffer): Buffer {
  const message = Buffer.concat([Buffer.alloc(5), bytes])
  message.writeUInt32BE(bytes.length, 1)
  return message
}

/** Resolves with the code of gRPC that ends the stream. */
export function statusOf(stream: ClientHttp2Stream): Promise<unknown> {
  return new Promise((resolve) => {
    const note = ({ 'grpc-status': code }: Record<string, unknown>): void => {
      if (code !== undefined) resolve(Number(code))
    }
    stream.on('response', note).on('trailers', note).on('close', resolve).resume()
  })
}

function serve(socket: Socket, call: Receiver['call'], options: ChannelOptions): Served {
  const end = (cause = 'left'): void => {
    served.end ??= cause
    // As in the transport, where the main thread closes the channel of a client that has left.
    if (cause === 'left') setImmediate(() => served.channel.close(CLOSED))
    else served.channel.close(CLOSED)
  }
  const receiver: Http2Receiver = {
    call(message, respond) {
      served.calls.push(message)
      void andThen(call(message), respond)
    },
    receive: (message) => void served.messages.push(message),
    released: (message) => void served.released.push(message),
    ended: end,
    lost: () => end('lost'),
    cutOff: (reason) => end(reason === undefined ? 'cut off' : `cut off: ${reason}`),
  }
  const channel = new Http2Channel(socket, receiver, options)
  const served: Served = { socket, channel, calls: [], messages: [], released: [], end: undefined }
  return served
}

/** By default, a call is answered with its own message, which may have 2 MiB. */
export async function setUpChannels(
  call: Receiver['call'] = withPrefix,
  given: Partial<ChannelOptions> = {},
) {
  const backlog = { maxBytes: 2 ** 30, memory: UNLIMITED_MEMORY, bytes: 0 }
  const options = { messageMaxBytes: 2 << 20, backlog, clock: new FakeClock(), ...given }
  const all: Served[] = []
  const server = createServer({ noDelay: true }, (one) => all.push(serve(one, call, options)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const sockets: Socket[] = []
  const open = async () => {
    const at = all.length
    const socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => {})
    sockets.push(socket)
    await soon('the connection is accepted', () => all.length > at && !socket.connecting)
    return { socket, served: all[at] as Served }
  }
  return {
    port,
    backlog: options.backlog,
    open,
    /** Connects a client of `node:http2`. */
    async join(settings: Settings = {}) {
      const { socket, served } = await open()
      const how = { createConnection: () => socket, settings, maxSessionMemory: 1_000 }
      const session = connectHttp2(`http://127.0.0.1:${port}`, how).on('error', () => {})
      await once(session, 'localSettings')
      const post = (path = CALL_PATH) =>
        session.request({ ':method': 'POST', ':path': path }).on('error', () => {})
      return {
        socket,
        served,
        session,
        post,
        call: (bytes = 1) => post().end(withPrefix(Buffer.alloc(bytes))),
        /** Resolves when the server has read what has left the client. */
        async arrive() {
          for (const _ of [1, 2]) await new Promise((resolve) => session.ping(resolve))
        },
        tick(count: number) {
          for (let n = 0; n < count; n += 1) served.channel.tick()
        },
      }
    },
    async [Symbol.asyncDispose]() {
      for (const socket of [...sockets, ...all.map((one) => one.socket)]) socket.destroy()
      await once(server.close(), 'close')
    },
  }
}
