import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { Client, credentials, Metadata } from '@grpc/grpc-js'
import { FakeClock } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { soon } from '../../../../testing/soon.ts'
import { CALL_PATH, CODES, Status, type Receiver } from '../channel.ts'
import { encodeFrames, words, type Frame } from './frames.ts'
import { Http2Channel } from './http2-channel.ts'

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const PATH = Buffer.from([4, CALL_PATH.length, ...Buffer.from(CALL_PATH)])
const withPrefix = (bytes: Buffer) => Buffer.concat([Buffer.alloc(1), words(bytes.length), bytes])
const callOn = (id: number): Frame[] => [
  { type: 1, flags: 4, id, content: PATH },
  { type: 0, flags: 1, id, content: withPrefix(Buffer.alloc(1)) },
]

function serve(socket: Socket, call: Receiver['call'] = withPrefix): void {
  const ended = () => channel.close(new Status(CODES.unavailable, 'closed'))
  const receiver = { call, ended, receive() {}, drained() {} }
  const options = { messageMaxBytes: 2 << 20, clock: new FakeClock() }
  const channel = new Http2Channel(socket.on('error', ended), receiver, options)
}

test('answers grpc-js beyond the windows and the table of headers', async () => {
  const server = createServer({ noDelay: true }, (socket) => serve(socket))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const at = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const client = new Client(at, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  const same = (bytes: Buffer) => bytes
  const echo = (bytes: Buffer, note = '') =>
    new Promise((resolve) => {
      const metadata = new Metadata()
      metadata.set('note', note)
      client.makeUnaryRequest(CALL_PATH, same, same, bytes, metadata, (error, answer) =>
        resolve(error?.code ?? answer?.equals(bytes)),
      )
    })
  const notes = Array.from(
    { length: 95 },
    (_, n) => `a${String.fromCodePoint(32 + n)}`.repeat(n) + 'z',
  )
  const all = await Promise.all(notes.map((note) => echo(Buffer.from(note), note)))
  expect(new Set(all)).toEqual(new Set([true]))
  expect(await echo(Buffer.alloc(3 << 20))).toBe(CODES.exhausted)
  expect(await echo(Buffer.alloc(2 << 20, 'abc'), '~'.repeat(20_000))).toBe(true)
  client.close()
  await once(server.close(), 'close')
})

test('stops reading from a client that reads nothing, and limits cancelled calls', async () => {
  const flood = async (call: Receiver['call'], more: (id: number) => Frame[]) => {
    let count = 0
    const socket = new Duplex({ read() {}, write() {} })
    serve(socket as Socket, (message) => ((count += 1), call(message)))
    const frames = Array.from({ length: 400 }, (_, n) => [...callOn(n * 2 + 1), ...more(n * 2 + 1)])
    const open = { type: 8, flags: 0, id: 0, content: words(2 ** 30) }
    socket.push(Buffer.concat([PREFACE, encodeFrames([open, ...frames.flat()])]))
    await soon('a call has arrived', () => count > 0)
    return count
  }
  expect(
    await flood(
      () => Buffer.alloc(60_000),
      () => [],
    ),
  ).toBeLessThan(5)
  const cancel = (id: number) => [{ type: 3, flags: 0, id, content: words(8) }]
  expect(await flood(() => new Promise(() => {}), cancel)).toBe(256)
})

test('no frames cause an exception', () => {
  const bytes = fc.uint8Array({ maxLength: 12 }).map((array) => Buffer.from(array))
  const frame = fc.record({
    type: fc.nat(10),
    flags: fc.constantFrom(0, 1, 4, 5, 8, 12, 36, 255),
    id: fc.constantFrom(0, 1, 1, 2, 3, 5),
    content: fc.oneof(bytes, fc.constantFrom(PATH, words(1), withPrefix(PATH))),
  })
  fc.assert(
    fc.property(fc.array(frame), fc.nat(200), (frames, cut) => {
      const socket = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() })
      serve(socket as Socket)
      const all = Buffer.concat([PREFACE, encodeFrames([...callOn(1).slice(0, 1), ...frames])])
      for (const chunk of [all.subarray(0, cut), all.subarray(cut)])
        expect(() => socket.emit('data', chunk)).not.toThrow()
    }),
  )
})
