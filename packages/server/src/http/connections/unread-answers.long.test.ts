import { Socket } from 'node:net'
import { silentLog, UNLIMITED_MEMORY } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { describe, expect, test } from 'vitest'
import { dial, setUpApp, soon } from '../../testing/index.ts'
import { UnreadAnswers } from './unread-answers.ts'

const MIB = 1_024 * 1_024

function setUp(memory = UNLIMITED_MEMORY) {
  const clock = new FakeClock()
  const unread = new UnreadAnswers({
    maxBytes: 4 * MIB,
    memory,
    clock,
    log: silentLog,
    onClose() {},
  })
  const read = ({ from = '10.0.0.1', body = {}, bytes = MIB, method = 'GET' } = {}) => {
    const socket = Object.defineProperty(new Socket(), 'remoteAddress', { value: from })
    return { socket, release: unread.track({ socket, body, bytes }, method) }
  }
  return { clock, unread, read }
}

test('a body counts once until its last reader has it, also through views of its memory', () => {
  const { unread, read } = setUp()
  const value = Buffer.alloc(MIB)
  const readers = Array.from({ length: 10 }, () => read({ body: value.subarray() }))
  for (const { release } of readers.slice(1)) release()
  readers[1]?.release()
  expect(unread.bytes).toBe(MIB)
  readers[0]?.release()
  expect(unread.bytes).toBe(0)
})

test('refuses a read while the readers are in time, and then disconnects only the slowest', () => {
  const { clock, read } = setUp()
  const readers = [2, 1, 3, 4].map((mebibytes) => read({ bytes: mebibytes * MIB }))
  clock.stall(5_000)
  expect(() => read()).toThrow(/limits.unreadMaxBytes/)
  clock.stall(2_000)
  read()
  expect(readers.map(({ socket }) => socket.destroyed)).toEqual([false, true, false, false])
})

test('an address that holds most of the bytes makes room for another at once', () => {
  const { read } = setUp()
  const readers = ['10.0.0.2', '10.0.0.1', '10.0.0.1', '10.0.0.1'].map((from) => read({ from }))
  read({ from: '10.0.0.3' })
  expect(readers.map(({ socket }) => socket.destroyed)).toEqual([false, true, false, false])
  expect(() => read({ from: '10.0.0.4' })).toThrow(/try again/)
})

test('readers that share a body share its bytes, so they do not make their address a hoarder', () => {
  const { read } = setUp()
  const body = {}
  const readers = [1, 2, 3].map(() => read({ body }))
  for (const from of ['10.0.0.2', '10.0.0.3', '10.0.0.4']) read({ from })
  expect(() => read({ from: '10.0.0.5' })).toThrow(
    expect.objectContaining({ code: 'unavailable', details: { limit: 4 * MIB } }),
  )
  expect(readers.filter(({ socket }) => socket.destroyed)).toEqual([])
})

test('never refuses the answer to a write', () => {
  const { unread, read } = setUp()
  for (let n = 0; n < 5; n += 1) read({ method: 'POST' })
  expect(unread.bytes).toBe(5 * MIB)
})

describe('on a node that is short of memory', () => {
  const FULL = { add() {}, makeRoom: () => false }
  const closedOf = (readers: readonly { socket: Socket }[]) =>
    readers.map(({ socket }) => socket.destroyed)

  test('two answers of any length are sent, and a third waits for them', () => {
    const { unread, read } = setUp(FULL)
    const [first] = [read({ bytes: 9 * MIB }), read()]
    expect([unread.heldBytes, unread.bytes]).toEqual([10 * MIB, 2 * MIB])
    expect(() => read()).toThrow(
      expect.objectContaining({ code: 'unavailable', details: { reason: 'memory' } }),
    )
    first.release()
    read()
    expect(unread.heldBytes).toBe(2 * MIB)
  })

  test('an address with most of the bytes gives way to another only after a second', () => {
    const { clock, read } = setUp(FULL)
    const readers = [read(), read()]
    expect(() => read({ from: '10.0.0.2' })).toThrow(/no memory for another/)
    clock.stall(1_000)
    expect(() => read()).toThrow(/no memory for another/)
    read({ from: '10.0.0.2' })
    expect(closedOf(readers)).toEqual([true, false])
  })

  test('a release spares new readers, and the last two until they are overdue', () => {
    const { clock, unread, read } = setUp()
    const readers = [read(), read(), read(), read()]
    unread.release(4 * MIB)
    expect(closedOf(readers)).not.toContain(true)
    clock.stall(1_000)
    unread.release(MIB)
    expect(closedOf(readers)).toEqual([true, false, false, false])
    unread.release(4 * MIB)
    expect(closedOf(readers)).toEqual([true, true, false, false])
    clock.stall(5_000)
    unread.release(4 * MIB)
    expect(unread.heldBytes).toBe(0)
  })
})

// An answer must exceed the buffers of both sockets, which hold several MiB on loopback.
test.each([
  ['the fast path', ''],
  ['the framework', 'Content-Encoding: identity\r\n'],
])('bounds the unread answers of %s', async (_, header) => {
  await using t = await setUpApp({ fronts: ['consul'], limits: { unreadMaxBytes: 4 * MIB } })
  const { port } = await t.listen()
  const value = 'x'.repeat(MIB / 2)
  for (let n = 0; n < 20; n += 1) await t.api(`PUT /kv/big/${n}`, { body: value })
  const gauge = async () =>
    Number(/^rollcall_unread_answers_bytes (\d+)/m.exec((await t.ask('GET /metrics')).text)?.[1])
  /** Each reader gets another state of the keys. */
  const ask = async (n: number) => {
    await t.api('PUT /kv/big/changing', { body: `${n}` })
    const wire = await dial(port)
    wire.send(`GET /v1/kv/big/?recurse HTTP/1.1\r\nHost: x\r\n${header}\r\n`)
    await t.withTurns(soon('the head', () => wire.text() !== ''))
    wire.pause()
    return wire
  }
  const slow = []
  for (let n = 0; n < 4; n += 1) slow.push(await ask(n))
  expect(await gauge()).toBe(4 * MIB)

  await using refused = await ask(4)
  expect(refused.text()).toMatch(/^HTTP\/1.1 500[^]*limits.unreadMaxBytes/)

  await t.clock.advance(10_000)
  await using served = await ask(5)
  expect(served.text()).toMatch(/^HTTP\/1.1 200/)
  slow[0]?.resume()
  await slow[0]?.ended
  served.resume()
  for (const wire of slow) await wire[Symbol.asyncDispose]()
  await t.withTurns(soon('the whole answer', () => served.text().endsWith('}]')))
  await until('nothing is counted', async () => (await gauge()) === 0 || undefined)
})

test('counts the long event that a watcher has not read, until it reads on or leaves', async () => {
  await using t = await setUpApp()
  const { port } = await t.listen()
  for (let n = 0; n < 40; n += 1) await t.api(`PUT /kv/big/${n}`, { body: 'x'.repeat(MIB / 2) })
  const isZero = async () => (await t.ask('GET /metrics')).text.includes('unread_answers_bytes 0')
  const untilCounted = (is: boolean) =>
    until(`counted: ${is}`, async () => (await isZero()) !== is || undefined)
  const watch = async () => {
    const wire = await dial(port)
    wire.pause()
    wire.send('GET /registry/v1/watch?kv=big/ HTTP/1.1\r\nHost: x\r\n\r\n')
    await untilCounted(true)
    return wire
  }
  await (await watch())[Symbol.asyncDispose]()
  await untilCounted(false)
  await using wire = await watch()
  wire.resume()
  await t.withTurns(soon('the last key', () => wire.text().includes('"big/9"')))
  await untilCounted(false)
})
