import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { Client, credentials, Metadata } from '@grpc/grpc-js'
import { FakeClock } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { soon } from '../../../../testing/soon.ts'
import { CALL_PATH, CODES, Status, STREAM_PATH, type Receiver } from '../channel.ts'
import type { ReaderClock } from './frame-reader.ts'
import { encodeFrames, words, type Frame } from './frames.ts'
import { Http2Channel } from './http2-channel.ts'

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const PATH = Buffer.from([4, CALL_PATH.length, ...Buffer.from(CALL_PATH)])
const withPrefix = (bytes: Buffer) => Buffer.concat([Buffer.alloc(1), words(bytes.length), bytes])
const callOn = (id: number): Frame[] => [
  { type: 1, flags: 4, id, content: PATH },
  { type: 0, flags: 1, id, content: withPrefix(Buffer.alloc(1)) },
]

function serve(
  socket: Socket,
  call: Receiver['call'] = withPrefix,
  {
    backlog = { maxBytes: 2 ** 30, bytes: 0 },
    clock = new FakeClock(),
  }: { backlog?: { maxBytes: number; bytes: number }; clock?: ReaderClock } = {},
) {
  const ended = () => channel.close(new Status(CODES.unavailable, 'closed'))
  const receiver = { call, ended, receive() {}, drained() {} }
  const options = { messageMaxBytes: 2 << 20, backlog, clock }
  const channel: Http2Channel = new Http2Channel(socket.on('error', ended), receiver, options)
  return channel
}

/** A client whose frames the test writes itself. */
function scripted(call?: Receiver['call'], options?: Parameters<typeof serve>[2]) {
  const got: Frame[] = []
  const socket = new Duplex({
    read() {},
    writableHighWaterMark: 2 ** 30,
    write(bytes: Buffer, _encoding, done) {
      for (let at = 0, end = 0; at < bytes.length; at = end) {
        end = at + 9 + bytes.readUIntBE(at, 3)
        const [type = 0, flags = 0] = bytes.subarray(at + 3)
        got.push({
          type,
          flags,
          id: bytes.readUInt32BE(at + 5),
          content: bytes.subarray(at + 9, end),
        })
      }
      done()
    },
  })
  const channel = serve(socket as Socket, call, options)
  socket.emit('data', PREFACE)
  const of = (type: number, id: number) =>
    got.filter((one) => one.type === type && one.id === id).map(({ content }) => content)
  return {
    channel,
    socket,
    of,
    send: (...frames: Frame[]) => socket.emit('data', encodeFrames(frames)),
    status: (id: number) => /grpc-status.(\d+)/s.exec(of(1, id).join(''))?.[1],
    tick(count: number) {
      for (let n = 0; n < count; n += 1) channel.tick()
    },
  }
}

/** The frames of a call with a message of `count` frames. */
function longCall(id: number, count: number): Frame[] {
  const bytes = withPrefix(Buffer.alloc(count * 16_384 - 5))
  const data = Array.from({ length: count }, (_, n) => ({
    type: 0,
    flags: Number(n === count - 1),
    id,
    content: bytes.subarray(n * 16_384, (n + 1) * 16_384),
  }))
  return [{ type: 1, flags: 4, id, content: PATH }, ...data]
}

const small = () => withPrefix(Buffer.alloc(1))
const windowOf = (bytes: number) => Buffer.from([0, 4, ...words(bytes)])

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

test('reads split and padded frames, and gives the padding back to the window', () => {
  const c = scripted()
  const padding = { type: 0, flags: 8, id: 1, content: Buffer.alloc(256).fill(255, 0, 1) }
  c.send(
    { type: 1, flags: 0x28, id: 1, content: Buffer.from([1, 0, 0, 0, 0, 9, 0x20, 0x3f, 0xe1, 0]) },
    { type: 9, flags: 4, id: 1, content: Buffer.from([0x1f, ...PATH]) },
    ...Array.from({ length: 2_100 }, () => padding),
    ...callOn(1).slice(1),
  )
  expect([c.status(1), c.of(8, 0).length, c.of(8, 1).length]).toEqual(['0', 2, 1])
})

test('follows the settings of the window, also below zero', () => {
  const c = scripted(() => Buffer.alloc(100))
  const set = (...sizes: number[]) => ({
    type: 4,
    flags: 0,
    id: 0,
    content: Buffer.concat(sizes.map(windowOf)),
  })
  const steps = [
    [set(10), ...callOn(1)],
    [set(90, 0)],
    [{ type: 8, flags: 0, id: 1, content: words(15) }],
    [set(85)],
  ]
  const sent = steps.map((frames) => (c.send(...frames), Buffer.concat(c.of(0, 1)).length))
  expect([...sent, c.status(1)]).toEqual([10, 10, 15, 100, '0'])
})

test('answers any number of pings, and takes turns with others also between chunks', () => {
  let nowMs = 0
  const c = scripted(small, { clock: { monotonicMs: () => nowMs, after: () => () => {} } })
  const ping = { type: 6, flags: 0, id: 0, content: words(1, 2) }
  const flood = Array.from({ length: 4_000 }, () => ping)
  c.send(...flood)
  expect([c.of(6, 0).length, c.socket.isPaused()]).toEqual([4_000, false])
  nowMs = 3
  c.send(...flood)
  expect(c.socket.isPaused()).toBe(true)
})

test('copies little of a large answer for a client that reads nothing', () => {
  const socket = new Duplex({ read() {}, write() {} })
  serve(socket as Socket, () => Buffer.alloc(4 << 20))
  const open = [
    { type: 4, flags: 0, id: 0, content: windowOf(2 ** 30) },
    { type: 8, flags: 0, id: 0, content: words(2 ** 30) },
  ]
  socket.emit('data', Buffer.concat([PREFACE, encodeFrames([...open, ...callOn(1)])]))
  expect(Math.round(socket.writableLength / 65_536)).toBe(1)
})

test('ends a call with a second message at once, and a half-sent message after 30 s', () => {
  const c = scripted()
  const data = (id: number, content: Buffer) => ({ type: 0, flags: 0, id, content })
  c.send(
    ...callOn(1).slice(0, 1),
    data(1, small()),
    data(1, small()),
    ...longCall(3, 2).slice(0, -1),
  )
  c.tick(30)
  expect([c.status(1), c.status(3)]).toEqual(['13', undefined])
  c.tick(1)
  expect(c.status(3)).toBe('4')
  const content = Buffer.from([4, STREAM_PATH.length, ...Buffer.from(STREAM_PATH)])
  c.send({ type: 1, flags: 4, id: 5, content })
  c.tick(40)
  for (let n = 0; n < 40; n += 1) {
    c.send(data(5, small().subarray(0, 2)))
    c.tick(1)
    c.send(data(5, small().subarray(2)))
  }
  expect(c.socket.destroyed).toBe(false)
  c.send(data(5, Buffer.alloc(1)))
  c.tick(31)
  expect(c.socket.destroyed).toBe(true)
})

test('the requests that wait for an answer count, also when they are cancelled', () => {
  const c = scripted(() => new Promise(() => {}))
  for (const id of [1, 3, 5, 7, 9])
    c.send(...longCall(id, 120), { type: 3, flags: 0, id, content: words(8) })
  expect([c.status(7), c.status(9)]).toEqual([undefined, '8'])
})

test('all connections share one budget, which small calls do not need', () => {
  const backlog = { maxBytes: 1 << 20, bytes: 0 }
  const deaf = scripted(() => Buffer.alloc(700_000), { backlog })
  const [slow, good] = [scripted(small, { backlog }), scripted(small, { backlog })]
  deaf.send(...callOn(1))
  slow.send(...longCall(1, 40).slice(0, -1))
  deaf.send(...callOn(3))
  slow.send(...longCall(3, 2), ...callOn(5))
  good.send(...longCall(1, 3), ...longCall(3, 10))
  expect([deaf.status(3), slow.status(3), slow.status(5), good.status(1), good.status(3)]).toEqual([
    '8',
    '8',
    '0',
    '0',
    '8',
  ])
  for (const c of [deaf, slow, good]) c.tick(3)
  expect([deaf, slow, good].map(({ channel }) => channel.isHoarding)).toEqual([true, true, false])
  slow.send({ type: 3, flags: 0, id: 1, content: words(8) })
  deaf.channel.close(new Status(CODES.unavailable, 'closed'))
  expect(backlog.bytes).toBe(0)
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
