import { API_BASE } from '@rollcall/protocol'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { dial, setUpApp, soon } from '../../testing/index.ts'
import { CATCH_UP_MS, CatchUp } from './catch-up.ts'

const BODY = '{"addresses":["http://10.0.0.1:80"]}'
const PUT = `PUT ${API_BASE}/services/web/instances/a HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: ${BODY.length}\r\n\r\n${BODY}`
const get = (path: string) => `GET ${API_BASE}${path} HTTP/1.1\r\nHost: x\r\n\r\n`

/** A new connection, one that the fast path serves, and one that the HTTP parser serves. */
const CONNECTIONS = [
  { what: 'a new connection', first: '' },
  { what: 'a connection of the fast path', first: get('/services/web') },
  { what: 'a parsed connection', first: get('/cluster') },
]

async function setUp(first: string) {
  const t = await setUpApp()
  t.register({ id: 'b' })
  const { port } = await t.listen()
  const wire = await dial(port)
  wire.send(first)
  await soon('the first request is answered', () => first === '' || wire.text() !== '')
  const answered = wire.text().length
  return Object.assign(t, { wire, answer: () => wire.text().slice(answered) })
}

test.each(CONNECTIONS)(
  'after a pause, drops a request on $what that its client has closed',
  async ({ first }) => {
    await using t = await setUp(first)
    t.stall(2_000)
    t.wire.send(PUT)
    t.wire.end()
    await t.withTurns(t.wire.ended)
    expect([t.answer(), t.ids()]).toEqual(['', ['b']])
  },
)

test.each(CONNECTIONS)('after a pause, answers requests on $what in order', async ({ first }) => {
  await using t = await setUp(first)
  t.stall(2_000)
  t.wire.send(PUT)
  t.wire.send(get('/services/web'))
  await t.withTurns(soon('both are answered', () => t.answer().split('HTTP/1.1 2').length === 3))
  expect(t.answer()).toMatch(/^HTTP\/1.1 201 [^]*HTTP\/1.1 200 [^]*"id":"a"/)
})

test('some time after a pause, a client may close its direction before the answer', async () => {
  await using t = await setUp('')
  t.stall(2_000)
  t.run(CATCH_UP_MS)
  t.wire.send(get('/services/web'))
  t.wire.end()
  await t.wire.ended
  expect(t.answer()).toMatch(/^HTTP\/1.1 200 /)
})

test('after a slow start, a client may close its direction before the answer', async () => {
  await using t = await setUpApp()
  t.stall(2_000)
  await using wire = await dial((await t.listen()).port)
  wire.send(PUT)
  wire.end()
  await t.withTurns(wire.ended)
  expect(wire.text()).toMatch(/^HTTP\/1.1 201 /)
})

test('a pause before the port opens does not count, even if nothing has noticed it yet', async () => {
  const clock = new FakeClock()
  let noticedMs: number | undefined
  const sinceStallMs = () => clock.monotonicMs() - (noticedMs ??= clock.monotonicMs())
  const catchUp = new CatchUp({ clock, sinceStallMs })
  catchUp.listens()
  await clock.advance(10)
  expect(catchUp.isUnderWay).toBe(false)
})
