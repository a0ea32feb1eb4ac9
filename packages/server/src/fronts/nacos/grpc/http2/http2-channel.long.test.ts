import { UNLIMITED_MEMORY } from '@rollcall/runtime'
import { once } from 'node:events'
import { constants, type ClientHttp2Stream } from 'node:http2'
import { setImmediate } from 'node:timers'
import { Client, credentials, Metadata } from '@grpc/grpc-js'
import { expect, test } from 'vitest'
import { setUpChannels, statusOf, withPrefix } from '../../../../testing/protocols/echo-channel.ts'
import { soon } from '../../../../testing/soon.ts'
import { CALL_PATH, CODES, GrpcStatus, STREAM_PATH } from '../channel.ts'

const DEAF = { initialWindowSize: 0 }
const SMALL = withPrefix(Buffer.alloc(1))
const never = () => new Promise<Buffer>(() => {})
const same = (bytes: Buffer) => bytes
/** Answers with as many bytes as the request names. */
const sized = (message: Buffer) => withPrefix(Buffer.alloc(message.readUInt32BE()))
const write = (stream: ClientHttp2Stream, bytes: Buffer) =>
  new Promise((resolve) => stream.write(bytes, resolve))

function askFor(stream: ClientHttp2Stream, bytes: number) {
  const message = Buffer.alloc(4)
  message.writeUInt32BE(bytes)
  return stream.end(withPrefix(message))
}

test('answers grpc-js beyond the windows and the table of headers', async () => {
  await using s = await setUpChannels()
  const at = `127.0.0.1:${s.port}`
  const client = new Client(at, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  const echo = (bytes: Buffer, note = '') =>
    new Promise((resolve) => {
      const metadata = new Metadata()
      metadata.set('note', note)
      client.makeUnaryRequest(CALL_PATH, same, same, bytes, metadata, (error, answer) =>
        resolve(error?.details ?? answer?.equals(bytes)),
      )
    })
  const notes = Array.from(
    { length: 95 },
    (_, n) => `a${String.fromCodePoint(32 + n)}`.repeat(n) + 'z',
  )
  const all = await Promise.all(notes.map((note) => echo(Buffer.from(note), note)))
  expect(new Set(all)).toEqual(new Set([true]))
  expect(await echo(Buffer.alloc(3 << 20))).toContain('too large')
  expect(await echo(Buffer.alloc(2 << 20, 'abc'), '~'.repeat(20_000))).toBe(true)
  client.close()
})

test('answers a client that starts 1,500 calls at once, and queues them itself', async () => {
  await using s = await setUpChannels()
  const c = await s.join()
  const codes = await Promise.all(Array.from({ length: 1_500 }, () => statusOf(c.call())))
  expect([new Set(codes), c.served.end]).toEqual([new Set([0]), undefined])
})

test('refuses what is not one plain message for a method of Nacos', async () => {
  await using s = await setUpChannels()
  const c = await s.join()
  c.post(STREAM_PATH)
  const second = c.post()
  second.write(Buffer.concat([SMALL, SMALL]))
  const others = ['HEAD', 'GET'].map((method) =>
    c.session.request({ ':method': method, ':path': CALL_PATH }),
  )
  const streams = [
    second,
    c.post().end(),
    c.post().end(SMALL.subarray(0, -1)),
    c.post().end(Buffer.from([1, 0, 0, 0, 0])),
    c.post('/other').end(SMALL),
    c.post(STREAM_PATH),
    ...others,
    c.call(),
  ]
  expect(await Promise.all(streams.map(statusOf))).toEqual([13, 13, 13, 12, 12, 12, 12, 12, 0])
  await soon('the client is told to stop', () => second.closed)
  expect([c.served.calls.length, c.served.end]).toEqual([1, undefined])
})

test('ends a half-sent message after 30 s', async () => {
  await using s = await setUpChannels()
  const c = await s.join()
  const [call, stream] = [c.post(), c.post(STREAM_PATH)]
  const status = statusOf(call)
  await write(call, SMALL.subarray(0, 2))
  await c.arrive()
  c.tick(30)
  await c.arrive()
  expect(await Promise.race([status, Promise.resolve('open')])).toBe('open')
  c.tick(1)
  expect(await status).toBe(CODES.late)
  await write(stream, SMALL.subarray(0, 2))
  for (const _ of [1, 2]) {
    await c.arrive()
    c.tick(30)
    await write(stream, Buffer.concat([SMALL.subarray(2), SMALL.subarray(0, 2)]))
  }
  await c.arrive()
  expect([c.served.messages.length, c.served.end]).toEqual([2, undefined])
  c.tick(31)
  expect(c.served.end).toContain('within 30 s')
})

test('a connection has 256 open calls, also if it cancels them', async () => {
  await using s = await setUpChannels(never)
  const c = await s.join()
  expect(c.session.remoteSettings.maxConcurrentStreams).toBe(256)
  const calls = Array.from({ length: 256 }, () => c.call())
  await soon('all have arrived', () => c.served.calls.length === 256)
  for (const call of calls) call.close(constants.NGHTTP2_CANCEL)
  expect(await statusOf(c.call())).toBe(CODES.exhausted)
})

test('the requests that wait for an answer count, also when they are cancelled', async () => {
  await using s = await setUpChannels(never, { messageMaxBytes: 100_000 })
  const c = await s.join()
  for (const count of [1, 2, 3, 4]) {
    const call = c.call(99_000)
    await soon('it has arrived', () => c.served.calls.length === count)
    call.close(constants.NGHTTP2_CANCEL)
  }
  expect(await statusOf(c.call(99_000))).toBe(CODES.exhausted)
  c.call(4_000)
  await soon('a small one has arrived', () => c.served.calls.length === 5)
})

test('holds 16 MiB of unread answers, and still answers small calls', async () => {
  await using s = await setUpChannels(sized)
  const c = await s.join(DEAF)
  const large = [9 << 20, 9 << 20].map((bytes) => askFor(c.post(), bytes))
  await Promise.all(large.map((call) => once(call, 'response')))
  expect(await statusOf(askFor(c.post(), 5_000))).toBe(CODES.exhausted)
  const small = askFor(c.post(), 4_000)
  await once(small, 'response')
  c.session.settings({ initialWindowSize: 1 << 20 })
  expect(await Promise.all([...large, small].map(statusOf))).toEqual([0, 0, 0])
  await soon('nothing is counted', () => s.backlog.bytes === 0)
})

test('all connections share one budget, which small calls do not need', async () => {
  await using s = await setUpChannels(sized, {
    backlog: { maxBytes: 1 << 20, memory: UNLIMITED_MEMORY, bytes: 0 },
  })
  const [deaf, slow, good] = [await s.join(DEAF), await s.join(), await s.join()]
  const half = slow.post()
  await write(half, withPrefix(Buffer.alloc(650_000)).subarray(0, -1))
  await soon('it is counted', () => s.backlog.bytes > 650_000)
  await once(askFor(deaf.post(), 700_000), 'response')
  const calls = [askFor(deaf.post(), 700_000), slow.call(30_000), slow.call(4), good.call(40_000)]
  expect(await Promise.all(calls.map(statusOf))).toEqual([8, 8, 0, 0])
  expect(await statusOf(good.call(160_000))).toBe(CODES.exhausted)
  for (const c of [deaf, slow, good]) c.tick(3)
  const hoarding = [deaf, slow, good].map(({ served }) => served.channel.isHoarding)
  expect(hoarding).toEqual([true, true, false])
  half.close(constants.NGHTTP2_CANCEL)
  deaf.served.channel.close(new GrpcStatus(CODES.unavailable, 'closed'))
  await soon('nothing is counted', () => s.backlog.bytes === 0)
})

test('calls without a message count for the budget, with their headers', async () => {
  await using s = await setUpChannels()
  const c = await s.join()
  const head = { ':method': 'POST', ':path': CALL_PATH, ':authority': 'a'.repeat(3_000) }
  for (let n = 0; n < 100; n += 1) c.session.request(head).on('error', () => {})
  await soon('they are counted', () => s.backlog.bytes > 500_000)
})

test('hands a large push to the socket in pieces, whatever the window', async () => {
  await using s = await setUpChannels()
  const c = await s.join({ initialWindowSize: 2 ** 30 })
  c.session.setLocalWindowSize(2 ** 30)
  const stream = c.post(STREAM_PATH)
  await once(stream, 'response')
  const { channel, socket, released } = c.served
  const push = withPrefix(Buffer.alloc(16 << 20, 'abc'))
  channel.send(push)
  expect(released.length).toBe(0)
  const pieces: Buffer[] = []
  // What the kernel has accepted takes no memory of the node, and may be several megabytes.
  const handle = Reflect.get(socket, '_handle') as { readonly writeQueueSize: number }
  let [bytes, mostQueued] = [0, 0]
  stream.on('data', (piece: Buffer) => {
    pieces.push(piece)
    bytes += piece.length
    mostQueued = Math.max(mostQueued, handle.writeQueueSize)
  })
  await soon('all has arrived', () => bytes === push.length && released.includes(push))
  expect(Buffer.concat(pieces).equals(push)).toBe(true)
  expect(mostQueued).toBeLessThan(1 << 20)
})

test('lets other connections go first after 2 ms of work, and keeps the order', async () => {
  let [nowMs, turn] = [0, 0]
  const turns: number[] = []
  const call = (message: Buffer) => {
    nowMs += 3
    turns.push(turn)
    setImmediate(() => (turn += 1))
    return withPrefix(message)
  }
  await using s = await setUpChannels(call, { clock: { monotonicMs: () => nowMs } })
  const c = await s.join()
  await Promise.all([1, 2, 3, 4].map((bytes) => statusOf(c.call(bytes))))
  expect(turns).toEqual([0, 1, 2, 3])
  expect(c.served.calls.map(({ length }) => length)).toEqual([1, 2, 3, 4])
})

test('ends the stream with its status, and waits for no client', async () => {
  await using s = await setUpChannels()
  const statuses = []
  for (const c of [await s.join(), await s.join(DEAF)]) {
    const stream = c.post(STREAM_PATH)
    await once(stream, 'response')
    statuses.push(statusOf(stream))
    c.served.channel.send(SMALL)
    c.served.channel.close(new GrpcStatus(CODES.unavailable, 'closed'))
    await once(c.served.socket, 'close')
  }
  expect(await Promise.all(statuses)).toEqual([CODES.unavailable, undefined])
})

type Joined = Awaited<ReturnType<Awaited<ReturnType<typeof setUpChannels>>['join']>>

test.each<[string, string, (c: Joined, stream: ClientHttp2Stream) => unknown]>([
  ['the end of the stream', 'left', (_, stream) => stream.end()],
  ['a reset of the stream', 'left', (_, stream) => stream.destroy(new Error('on purpose'))],
  ['the end of the socket', 'lost', (c) => c.socket.destroy()],
  ['a reset of the socket', 'lost', (c) => c.socket.resetAndDestroy()],
  ['GOAWAY with an error', 'lost', (c) => c.session.goaway(constants.NGHTTP2_INTERNAL_ERROR)],
  ['a close by the node', 'cut off', (c) => c.served.socket.destroy()],
])('reports %s as "%s"', async (_, end, act) => {
  await using s = await setUpChannels()
  const c = await s.join()
  const stream = c.post(STREAM_PATH)
  await once(stream, 'response')
  await c.arrive()
  act(c, stream)
  await soon('the socket is closed', () => c.served.socket.closed && c.served.end !== undefined)
  expect(c.served.end).toBe(end)
})
