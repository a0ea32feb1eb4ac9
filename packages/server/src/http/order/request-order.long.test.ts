import { once } from 'node:events'
import type { Socket } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { dial, setUpApp, soon } from '../../testing/index.ts'

const KEY = `${API_BASE}/kv/a`

function put(value: string): string {
  return `PUT ${KEY} HTTP/1.1\r\nHost: x\r\nContent-Length: ${value.length}\r\n\r\n${value}`
}

function get(path: string = KEY): string {
  return `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`
}

async function setUp() {
  const t = await setUpApp()
  const { port } = await t.listen()
  const accepted = once(t.app.server, 'connection') as Promise<[Socket]>
  const wire = await dial(port)
  const [socket] = await accepted
  /** Values and statuses, in the order of their answers. */
  const answers = () =>
    wire
      .text()
      .split(/(?=HTTP\/1.1 \d)/)
      .map((answer) => {
        const [head = '', body = ''] = answer.split('\r\n\r\n')
        return body.startsWith('{') ? head.slice(9, 12) : body
      })
  return Object.assign(t, { wire, socket, answers })
}

test('a read sees the previous write on the same connection', async () => {
  await using t = await setUp()
  await t.api('PUT /kv/a', { body: '0', headers: { 'content-type': 'text/plain' } })
  t.wire.send(get() + put('1') + get() + put('2') + put('3') + get())
  await soon('all are answered', () => t.answers().length === 6)
  expect(t.answers()).toEqual(['0', '200', '1', '200', '200', '3'])
})

test('a read sees the previous write if both arrive in one packet', async () => {
  await using t = await setUp()
  const [first, rest] = [put('12').slice(0, -1), `2${get()}`]
  t.wire.send(first)
  await soon('the first part is there', () => t.socket.bytesRead === first.length)
  t.wire.send(rest)
  await soon('both are answered', () => t.answers().length === 2)
  expect(t.answers()).toEqual(['200', '12'])
})

test('answers many requests after a write in order', async () => {
  await using t = await setUp()
  const writes = 200
  const all = Array.from({ length: writes }, (_, at) => put(String(at)) + get()).join('')
  t.wire.send(all)
  await soon('all are answered', () => t.answers().length === 2 * writes)
  expect(t.answers().filter((_, at) => at % 2 === 1)).toEqual(
    Array.from({ length: writes }, (_, at) => String(at)),
  )
})

test('stops reading from a connection with many waiting requests', async () => {
  await using t = await setUp()
  const large = get().replace('Host', `X-Padding: ${'x'.repeat(10_000)}\r\nHost`)
  const flood = large.repeat(1_000)
  // The write is not answered meanwhile.
  t.catalog.engine.pauseWatches()
  t.wire.send(put('1') + flood)
  await soon('it is paused', () => t.socket.isPaused())
  expect(t.socket.bytesRead).toBeLessThan(flood.length / 2)
  expect(t.answers()).toEqual([''])
  t.catalog.engine.resumeWatches()
  await soon('it goes on', () => t.socket.bytesRead > flood.length)
})

test('rejects an invalid request after the answers to the previous ones', async () => {
  await using t = await setUp()
  t.wire.send(`${put('1')}2\r\n\r\n`)
  await t.wire.ended
  expect(t.answers()).toEqual(['200', '400'])
})

test('a slow read does not see the next write', async () => {
  await using t = await setUp()
  await t.api('PUT /kv/a', { body: '0', headers: { 'content-type': 'text/plain' } })
  t.wire.send(get(`${KEY}?consistency=linearizable`) + put('1') + get())
  await soon('all are answered', () => t.answers().length === 3)
  expect(t.answers()).toEqual(['0', '200', '1'])
})

test('a write does not wait for a previous long poll', async () => {
  await using t = await setUp()
  t.wire.send(get(`${KEY}?wait=60s`) + put('1'))
  await soon('both are answered', () => t.answers().length === 2)
  expect(t.answers()).toEqual(['1', '200'])
})

// The parser gets a write with `Upgrade`, and the fast path one without.
test.each(['', 'Upgrade: h2c\r\n'])(
  'drops the requests that wait for a write %j when the connection closes',
  async (line) => {
    await using t = await setUp()
    t.catalog.engine.pauseWatches()
    t.wire.send(put('1').replace('Host', `${line}Host`) + get().replace('GET', 'DELETE'))
    await soon('the put is under way', () => t.catalog.catalog.status().revision === 1)
    const closed = once(t.socket, 'end')
    await t.wire[Symbol.asyncDispose]()
    await closed
    t.catalog.engine.resumeWatches()
    await t.api('PUT /kv/b', { body: '2' })
    expect((await t.api('GET /kv/a')).text).toBe('1')
  },
)

test('reads run concurrently', async () => {
  await using t = await setUp()
  t.register()
  const token = String((await t.api('GET /services/web')).body['token'])
  t.wire.send(get(`${API_BASE}/services/web?after=${token}&wait=60s`).repeat(3))
  await t.untilWaiting(3)
})
