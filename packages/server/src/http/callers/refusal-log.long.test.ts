import { connect } from 'node:net'
import { expect, test } from 'vitest'
import { recordingLog, setUpApp, soon, type AppSetUp } from '../../testing/index.ts'

const A = 'PUT /services/web/instances/a'
const AGENT = { 'user-agent': 'curl/8.5.0' }
const BODY = { addresses: ['http://10.0.0.1:80'] }

async function setUp(options: AppSetUp = {}) {
  const { log, lines } = recordingLog()
  const t = await setUpApp({ fronts: 'all', ...options, log })
  return Object.assign(t, { lines })
}

test('logs the first refusal of a client at once, and the others as a number after a minute', async () => {
  await using t = await setUp({ token: 'correct-horse' })
  const headers = { ...AGENT, authorization: 'Bearer wrong-horse' }
  for (let time = 0; time < 20; time += 1) await t.api('GET /services', { headers })
  expect(t.lines).toEqual([
    expect.stringMatching(
      /^warn: refused a request \{"code":"unauthenticated","reason":".*","from":"127.0.0.1","client":"curl\/8.5.0"\}$/,
    ),
  ])
  await t.clock.advance(60_000)
  expect(t.lines[1]).toContain('"repeated":19,"withinMs":60000')
  expect(t.lines.join('')).not.toContain('horse')
})

test.each([
  {
    why: 'a clock that is far ahead',
    body: { ...BODY, session: Date.UTC(2099, 0) },
    reason: 'correct the clock of the client',
  },
  { why: 'an unknown field', body: { ...BODY, adresses: [] }, reason: 'adresses' },
  { why: 'a body that is too large', body: 'x'.repeat(2_000_000), reason: 'request body bytes' },
])('logs the reason of a refusal: $why', async ({ body, reason }) => {
  await using t = await setUp()
  const refused = await t.api(A, { body, headers: { 'content-type': 'application/json' } })
  expect(refused.status).toBeGreaterThanOrEqual(400)
  expect(t.lines).toEqual([expect.stringContaining(reason)])
})

test('names the instance that a newer process has registered', async () => {
  await using t = await setUp()
  const session = t.clock.wallMs()
  await t.api(A, { body: { ...BODY, session } })
  expect((await t.api(A, { body: { ...BODY, session: session - 1 } })).status).toBe(409)
  const instances = [{ service: 'web', id: 'a', session: session - 1 }]
  await t.api('POST /heartbeats', { body: { instances } })
  const line: unknown = expect.stringMatching(/superseded.*instance \\"a\\" of \\"web\\"/)
  expect(t.lines).toEqual([line, line])
})

test('logs refusals of other protocols, and no routine errors', async () => {
  await using t = await setUp()
  await t.api('GET /services/unknown')
  await t.api('POST /services/web/instances/a/heartbeat')
  await t.api('GET /kv/unknown')
  await t.ask('GET /nothing/here')
  expect(t.lines).toEqual([])
  await t.ask('POST /discovery/register', { body: 'appid=' })
  expect(t.lines).toEqual([expect.stringContaining('refused a request')])
})

test('logs a connection beyond the limit', async () => {
  await using t = await setUp({ limits: { connectionsMax: 1 } })
  const { port } = await t.listen()
  const sockets = [connect(port, '127.0.0.1')]
  sockets[0]?.write('GET /registry/v1/watch?service=web HTTP/1.1\r\nHost: x\r\n\r\n')
  await t.untilWaiting(1)
  sockets.push(connect(port, '127.0.0.1'))
  await soon('the refusal', () => t.lines.length > 0)
  expect(t.lines).toEqual([
    expect.stringMatching(/^warn: refused a connection .*limits.connectionsMax.*"127.0.0.1"/),
  ])
  for (const socket of sockets) socket.destroy()
})

test('logs a connection that does not send HTTP', async () => {
  await using t = await setUp()
  const { port } = await t.listen()
  const socket = connect(port, '127.0.0.1')
  socket.write(Buffer.from([1, 2, 3, 13, 10, 13, 10]))
  await soon('the refusal', () => t.lines.length > 0)
  expect(t.lines).toEqual([expect.stringContaining('This is not an HTTP/1.1 request.')])
  socket.destroy()
})
