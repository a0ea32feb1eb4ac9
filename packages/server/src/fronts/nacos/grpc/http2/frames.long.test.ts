/** Clients whose frames the test writes itself (RFC 9113). */

import { setImmediate as nextTurn } from 'node:timers/promises'
import { rounds, testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpChannels, withPrefix } from '../../../../testing/protocols/echo-channel.ts'
import { soon } from '../../../../testing/soon.ts'
import { CALL_PATH, STREAM_PATH } from '../channel.ts'
import { hasFixedResetLimit } from './stream-resets.ts'

type Frame = readonly [type: number, flags: number, id: number, content: Buffer]

const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const [DATA, HEADERS, PRIORITY, RESET, SETTINGS, PROMISE, PING, GOAWAY] = [0, 1, 2, 3, 4, 5, 6, 7]
const [WINDOW, CONTINUATION] = [8, 9]
const [END_STREAM, END_HEADERS, PADDED] = [1, 4, 8]
const NONE = Buffer.alloc(0)
const MESSAGE = withPrefix(Buffer.from('hello'))
const HEAD = headOf(CALL_PATH)

function word(value: number) {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

function field(name: string, value: string) {
  return Buffer.from([0, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value)])
}

function headOf(path: string) {
  const fields = { ':method': 'POST', ':scheme': 'http', ':authority': 'a', ':path': path }
  return Buffer.concat(Object.entries(fields).map(([name, value]) => field(name, value)))
}

const setting = (id: number, value: number) => Buffer.from([0, id, ...word(value)])
const start = (id: number, head = HEAD): Frame => [HEADERS, END_HEADERS, id, head]
const callOn = (id: number, head = HEAD): Frame[] => [
  start(id, head),
  [DATA, END_STREAM, id, MESSAGE],
]
const callWith = (name: string, value: string) =>
  callOn(1, Buffer.concat([HEAD, field(name, value)]))
const times = (count: number, make: (id: number) => Frame[]) =>
  Array.from({ length: count }, (_, n) => make(n * 2 + 1)).flat()

function encode(frames: readonly Frame[]) {
  const parts = frames.flatMap(([type, flags, id, content]) => [
    word(content.length * 256 + type),
    Buffer.of(flags),
    word(id),
    content,
  ])
  return Buffer.concat(parts)
}

async function scripted(s: Awaited<ReturnType<typeof setUpChannels>>) {
  const { socket, served } = await s.open()
  const got: Frame[] = []
  let rest = NONE
  socket.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk])
    while (rest.length >= 9 && rest.length >= 9 + rest.readUIntBE(0, 3)) {
      const end = 9 + rest.readUIntBE(0, 3)
      got.push([rest.readUInt8(3), rest.readUInt8(4), rest.readUInt32BE(5), rest.subarray(9, end)])
      rest = rest.subarray(end)
    }
  })
  const of = (type: number) => got.filter((frame) => frame[0] === type)
  const send = (...frames: Frame[]) => socket.write(encode(frames))
  socket.write(PREFACE)
  send([SETTINGS, 0, 0, NONE])
  return {
    socket,
    served,
    of,
    send,
    isRefused: () => of(RESET).length + of(GOAWAY).length > 0 || socket.closed,
    answered: () =>
      soon('the call is answered', () => of(DATA).some((frame) => frame[3].equals(MESSAGE))),
  }
}

test('takes a header block in five frames, padding, and frames of unknown types', async () => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  const padding: Frame = [DATA, PADDED, 1, Buffer.from([255, 0, ...Buffer.alloc(255)])]
  c.send(
    [HEADERS, 0, 1, HEAD.subarray(0, 10)],
    ...[10, 20, 30].map((at): Frame => [CONTINUATION, 0, 1, HEAD.subarray(at, at + 10)]),
    [CONTINUATION, END_HEADERS, 1, HEAD.subarray(40)],
    [0x20, 0, 0, MESSAGE],
    padding,
    [DATA, END_STREAM, 1, MESSAGE.subarray(1)],
  )
  await c.answered()
})

test.each<[string, Frame[]]>([
  ['a frame above 16 KiB', [start(1), [DATA, END_STREAM, 1, withPrefix(Buffer.alloc(16_380))]]],
  ['data on a stream that is not open', [[DATA, 0, 1, MESSAGE]]],
  ['a reset of a stream that is not open', [[RESET, 0, 1, word(8)]]],
  ['a window for a stream that is not open', [[WINDOW, 0, 1, word(1)]]],
  ['a window above 2 GiB', [[WINDOW, 0, 0, word(2 ** 31 - 1)]]],
  ['a stream with an even id', callOn(2)],
  ['a priority of the wrong size', [[PRIORITY, 0, 1, word(3)]]],
  ['GOAWAY on a stream', [[GOAWAY, 0, 1, Buffer.alloc(8)]]],
  ['a promise', [start(1), [PROMISE, END_HEADERS, 1, Buffer.concat([word(2), HEAD])]]],
  ['an acknowledgement with settings', [[SETTINGS, 1, 0, setting(3, 1)]]],
  ['a setting that is no flag', [[SETTINGS, 0, 0, setting(2, 2)]]],
  ['a frame size below the least', [[SETTINGS, 0, 0, setting(5, 1)]]],
  ['too much padding', [start(1), [DATA, PADDED, 1, Buffer.of(9, 0)]]],
  ['an interrupted header block', [[HEADERS, 0, 1, HEAD], ...callOn(3)]],
  ['an endless header block', [[HEADERS, 0, 1, HEAD], ...times(99, () => [[9, 0, 1, NONE]])]],
  ['an index beyond the table', callOn(1, Buffer.concat([HEAD, Buffer.of(0xf0)]))],
  ['a call without a method', callOn(1, field(':path', CALL_PATH))],
  ['a second path', callWith(':path', CALL_PATH)],
  ['an unknown pseudo-header', callWith(':other', 'a')],
  ['a name in upper case', callWith('Note', 'a')],
  ['a header of HTTP/1', callWith('connection', 'close')],
  ['a wrong length', callWith('content-length', '3')],
  ['too many headers', callOn(1, Buffer.concat([HEAD, Buffer.alloc(200, 0x90)]))],
])('refuses %s', async (_, frames) => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  c.send(...frames)
  await soon('it is refused', c.isRefused)
  expect(c.served.calls).toEqual([])
})

test('names the fault of a client that speaks HTTP/1', async () => {
  await using s = await setUpChannels()
  const { socket, served } = await s.open()
  socket.resume().write('GET /nacos/v1/ns/instance/list HTTP/1.1\r\nHost: a\r\n\r\n')
  await soon('it is closed', () => socket.closed && served.end !== undefined)
  expect(served.end).toContain('give it the HTTP port')
})

test('answers any number of pings, unless they come faster than their answers leave', async () => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  const pings = (count: number) => times(count, () => [[PING, 0, 0, Buffer.alloc(8)]])
  for (let count = 500; count <= 3_000; count += 500) {
    c.send(...pings(500))
    await soon('they are answered', () => c.of(PING).length === count)
  }
  c.send(...pings(3_000))
  await soon('it is closed', () => c.served.end !== undefined)
  expect(c.served.end).toContain('a rule of HTTP/2')
})

test('stops a client that cancels calls as fast as it opens them', async () => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  c.send(...times(2_500, (id) => [...callOn(id), [RESET, 0, id, word(8)]]))
  await soon('it is sent away', () => c.of(GOAWAY).length > 0 || c.socket.closed)
  expect(c.served.calls.length).toBeLessThan(2_500)
})

test('stops a client that resets refused calls as fast as it opens them', async () => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  // POST of "/" in six bytes, so that all streams arrive in one read.
  const head = Buffer.of(0x83, 0x86, 0x84, 1, 1, 0x61)
  c.send(...times(1_800, (id) => [start(id, head), [RESET, 0, id, word(0)]]))
  await soon('it is sent away', () => c.of(GOAWAY).length > 0 || c.socket.closed)
  expect(c.served.calls).toEqual([])
})

/** Makes calls as grpc-js 1.9 does, which resets each call after its answer. Returns their number. */
async function callAndReset(c: Awaited<ReturnType<typeof scripted>>, count: number) {
  const head = Buffer.concat([HEAD, field('user-agent', 'grpc-node-js/1.9.15')])
  c.send(start(1, headOf(STREAM_PATH)))
  for (let done = 0; done < count && c.of(GOAWAY).length === 0; done += 100) {
    const ids = Array.from({ length: 100 }, (_, at) => 2 * (done + at) + 3)
    c.send(...ids.flatMap((id) => callOn(id, head)))
    const ends = 2 * (done + 100) + 1
    await soon('they are answered', () => c.of(HEADERS).length === ends || c.of(GOAWAY).length > 0)
    c.send(...ids.map((id): Frame => [RESET, 0, id, word(0)]))
  }
  return c.of(DATA).filter((frame) => frame[3].length > 0).length
}

test('serves a client that resets each finished call, or names the limit of Node.js', async () => {
  await using s = await setUpChannels(withPrefix, { clock: systemClock })
  const c = await scripted(s)
  const answered = await callAndReset(c, 3_000)
  c.socket.destroy()
  await soon('the end is reported', () => c.served.end !== undefined)
  const expected = hasFixedResetLimit(process.versions.node)
    ? [false, expect.stringMatching(/^cut off: .*grpc-js.*22\.10/)]
    : [true, 'lost']
  expect([answered === 3_000, c.served.end]).toEqual(expected)
})

test('takes a message byte by byte, and ends a flood of such frames', async () => {
  await using s = await setUpChannels()
  const c = await scripted(s)
  const crumbs = times(20_000, () => [[DATA, 0, 1, Buffer.of(1)]])
  c.send(start(1), [DATA, 0, 1, Buffer.from([0, ...word(1 << 20)])])
  for (const count of [1, 2]) {
    c.served.channel.tick()
    c.socket.write(encode([...crumbs, [PING, 0, 0, Buffer.alloc(8)]]))
    await soon('they are read', () => c.of(PING).length === count)
  }
  c.socket.write(encode(crumbs))
  await soon('it is closed', () => c.served.socket.closed)
  expect(c.served.end).toContain('small frames')
})

const SEED = testSeed()

test(`no frames cause an exception, or leave bytes in the budget (seed ${SEED})`, async () => {
  let count = 0
  const answer = () => withPrefix(Buffer.alloc(count % 3 === 0 ? 100_000 : 1))
  await using s = await setUpChannels(() =>
    (count += 1) % 2 === 0 ? answer() : nextTurn(answer()),
  )
  const id = fc.constantFrom(1, 1, 3, 3, 5, 7)
  const usual = fc
    .tuple(id, fc.nat(7), fc.constantFrom(0, 2, 7, 8))
    .map(([on, kind, code]): Frame[] => {
      const frames: Frame[] = [
        start(on, headOf(STREAM_PATH)),
        start(on, headOf('/other')),
        [DATA, code % 2, on, MESSAGE],
        [RESET, 0, on, word(code)],
        [WINDOW, 0, on, word(code)],
        [GOAWAY, 0, 0, Buffer.concat([word(0), word(code)])],
      ]
      return kind < frames.length ? frames.slice(kind, kind + 1) : callOn(on)
    })
  const bytes = fc.uint8Array({ maxLength: 12 }).map((array) => Buffer.from(array))
  const odd = fc
    .tuple(fc.nat(10), fc.constantFrom(0, 1, 4, 5, 8, 12, 36, 255), fc.nat(3), bytes)
    .map((frame): Frame[] => [frame])
  const step = fc.tuple(fc.oneof({ arbitrary: usual, weight: 9 }, odd), fc.nat(3))
  const property = fc.asyncProperty(fc.array(step), async (steps) => {
    const c = await scripted(s)
    for (const [frames, turns] of steps) {
      c.send(...frames)
      for (let n = 0; n < turns; n += 1) await nextTurn()
    }
    c.served.socket.destroy()
    await soon('the end is reported', () => c.served.end !== undefined && s.backlog.bytes === 0)
    c.socket.destroy()
  })
  await fc.assert(property, { seed: SEED, numRuns: rounds(50, 400) })
})
