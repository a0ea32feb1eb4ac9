/** Waits on the fast path. `inject` takes the route of the framework, so these use connections. */

import { once } from 'node:events'
import type { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { hashToken } from '../security/index.ts'
import { accessText, as, dial, setUpApp, soon, type AppSetUp } from '../testing/index.ts'

const READ = { area: 'services', prefix: '', may: 'read' } as const
const POLL = '/registry/v1/services/web?wait=200s'

async function setUp(given: AppSetUp = {}, authorization = 'Bearer none') {
  const t = await setUpApp({ fronts: ['consul'], ...given })
  const { port } = await t.listen()
  let parsed = 0
  t.app.server.on('request', () => (parsed += 1))
  const accepted = once(t.app.server, 'connection') as Promise<[Socket]>
  const wire = await dial(port)
  const [socket] = await accepted
  const send = (line: string, body = '') =>
    wire.send(
      `${line} HTTP/1.1\r\nHost: x\r\nAuthorization: ${authorization}\r\n${body && `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n`}\r\n${body}`,
    )
  const statuses = async (count: number) => {
    const found = () => wire.text().match(/(?<=HTTP\/1.1 )\d+/g) ?? []
    await t.withTurns(soon(`${count} answers`, () => found().length === count))
    return found()
  }
  return Object.assign(t, { wire, socket, send, statuses, parsed: () => parsed })
}

test('a long poll and a blocking query wait without the framework, and are not timed', async () => {
  await using t = await setUp()
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  t.register()
  await t.statuses(1)
  const index = (await t.ask('GET /v1/health/service/web')).headers['x-consul-index']
  t.send(`GET /v1/health/service/web?index=${index}&wait=10s`)
  await t.untilWaiting(1)
  await t.clock.advance(10_000)
  expect([await t.statuses(2), t.parsed()]).toEqual([['200', '200'], 0])
  const { text } = await t.ask('GET /metrics')
  expect(text).toMatch(/requests_total\{.*services\/:service.*\} 1/)
  expect(text).not.toMatch(/duration_seconds_count\{.*services\/:service/)
})

test.each([
  ['without', []],
  ['with', ['GET /healthz']],
])(
  'a wait outlasts the timeout of a connection %s a parser, and an idle connection does not',
  async (_, before) => {
    await using t = await setUp()
    for (const line of before) t.send(line)
    await t.statuses(before.length)
    t.send(`GET ${POLL}`)
    await t.untilWaiting(1)
    t.socket.emit('timeout')
    t.register()
    await t.statuses(before.length + 1)
    t.socket.emit('timeout')
    await t.wire.ended
  },
)

test('keeps an idle connection longer than a load balancer does, which is 60 s', async () => {
  await using t = await setUp()
  t.send('GET /healthz')
  await t.statuses(1)
  await soon('the connection is idle', () => (t.socket.timeout ?? 0) > 60_000)
  expect(t.socket.timeout).toBeLessThan(120_000)
})

test.each(['end', 'reset'])('a wait ends when its client leaves by %s', async (how) => {
  await using t = await setUp()
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  if (how === 'end') t.wire.end()
  else t.socket.destroy()
  await t.untilWaiting(0)
  expect(t.wire.text()).toBe('')
})

test('a write does not wait for a long poll before it', async () => {
  await using t = await setUp()
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  t.send('PUT /registry/v1/services/web/instances/a', '{"addresses":["http://10.0.0.1:80"]}')
  expect(await t.statuses(2)).toEqual(['200', '201'])
})

test('a node that stops ends the wait with its error', async () => {
  await using t = await setUp()
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  t.waiters.drain()
  expect(await t.statuses(1)).toEqual(['503'])
})

test('a wait is cut off when its caller gets other rights', async () => {
  await using t = await setUp(
    { access: accessText({ team: [READ] }) },
    as('team').headers['authorization'],
  )
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  t.accessFile?.write(accessText({ team: [{ ...READ, prefix: 'pay-' }] }))
  await t.wire.ended
  expect([t.wire.text(), t.parsed()]).toEqual(['', 0])
})

test('a wait ends when its token expires', async () => {
  const access = `principals:
  ci:
    tokens: [{ hash: '${hashToken('dated')}', expires: 2030-01-01 }]
    policies: [reader]`
  await using t = await setUp({ access }, 'Bearer dated')
  t.send(`GET ${POLL}`)
  await t.untilWaiting(1)
  t.clock.bendWall(Date.UTC(2031, 0) - t.clock.wallMs())
  await t.clock.advance(1_000)
  expect([await t.statuses(1), t.parsed()]).toEqual([['304'], 0])
})
