/** A node that is behind, with real connections. */

import { once } from 'node:events'
import type { Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { NACOS_PROBES } from '../../security/index.ts'
import { dial, setUpApp, soon } from '../../testing/index.ts'
import { setUpNacosGrpc } from '../../testing/protocols/nacos-harness.ts'

const request = (line: string) => `${line} HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n`
const PUT = request('PUT /registry/v1/kv/a')

/** The node has no time, and the test serves its queue. */
async function setUp() {
  const t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  const queued: { serve: () => void; kind: string }[] = []
  t.options.order.hasTime = () => false
  t.options.order.queue = (serve, kind) => void queued.push({ serve, kind })
  const next = async () => {
    await soon('a request is queued', () => queued.length > 0)
    const [first] = queued.splice(0, 1)
    return first ?? expect.unreachable()
  }
  /** Returns the client, and the socket of the node. */
  const connect = async () => {
    const accepted = once(t.app.server, 'connection') as Promise<[Socket]>
    return Object.assign(await dial(port), { accepted: (await accepted)[0] })
  }
  return Object.assign(t, { next, connect })
}

test('probes and the heartbeats of every protocol are urgent, and other requests are not', async () => {
  await using t = await setUp()
  const urgent = [
    'GET /healthz',
    'GET /readyz?catalog=1',
    'OPTIONS /',
    'POST /registry/v1/heartbeats',
    'POST /registry/v1/services/web/instances/a/heartbeat?env=prod',
    'PUT /v1/agent/check/pass/service:a/b?note=x',
    'PUT /v1/agent/check/update/a',
    'GET /v1/status/leader',
    'PUT /eureka/apps/WEB/a?status=UP',
    'PUT /eureka/v2/apps/WEB/a/',
    'PUT /nacos/v1/ns/instance/beat?ip=10.0.0.1',
    ...[...NACOS_PROBES].map((path) => `GET ${path}`),
    'POST /discovery/renew',
    'POST /api/renew',
    'POST /registry/machine',
    'POST /api/v1/agent/report',
  ]
  const renewal = [
    'POST /registry/v1/leases/7/keepalive',
    'POST /registry/v1/leases/keepalive',
    'PUT /v1/session/renew/a',
    'POST /lease/keepalive/7',
  ]
  const ordinary = [
    'GET /',
    'GET /healthzz',
    'GET /registry/v1/services/web',
    'PUT /registry/v1/kv/heartbeats',
    'PUT /v1/agent/service/register',
    'GET /eureka/apps/WEB/a',
    'PUT /eureka/apps/WEB/a/status',
    'POST /nacos/v1/ns/instance',
    'POST /discovery/register',
  ]
  const found: Record<string, string[]> = { urgent: [], renewal: [], ordinary: [] }
  for (const line of [...urgent, ...renewal, ...ordinary]) {
    await using wire = await t.connect()
    wire.send(request(line))
    found[(await t.next()).kind]?.push(line)
  }
  expect(found).toEqual({ urgent, renewal, ordinary })
})

test('queues each of several requests in one packet, and answers them in order', async () => {
  await using t = await setUp()
  await using wire = await t.connect()
  wire.send(PUT + request('GET /healthz') + request('DELETE /registry/v1/kv/a'))
  for (let n = 0; n < 3; n += 1) (await t.next()).serve()
  const statuses = () => wire.text().match(/(?<=HTTP\/1.1 )\d+/g)
  await soon('three answers', () => statuses()?.length === 3)
  expect(statuses()).toEqual(['200', '200', '204'])
})

test.each([
  ['the fast path', PUT],
  ['the framework', request('GET /healthz')],
])(
  'answers a queued request of %s whose client has ended its direction at once',
  async (_, text) => {
    await using t = await setUp()
    await using wire = await t.connect()
    wire.send(text)
    wire.end()
    await wire.ended
    expect(wire.text()).toMatch(/^HTTP\/1.1 200/)
  },
)

test('answers a queued request if only a long turn has delayed the end of its connection', async () => {
  await using t = await setUp()
  await using wire = await t.connect()
  wire.accepted.once('data', () => t.stall(900))
  wire.send(PUT)
  wire.end()
  await wire.ended
  expect(wire.text()).toMatch(/^HTTP\/1.1 200/)
})

test('drops a queued request whose client has given up', async () => {
  await using t = await setUp()
  await using wire = await t.connect()
  wire.send(PUT)
  const { serve } = await t.next()
  await t.clock.advance(1_000)
  t.options.order.accepted()
  await nextTurn()
  wire.end()
  await wire.ended
  serve()
  expect(wire.text()).toBe('')
  expect((await t.api('GET /kv/a')).status).toBe(404)
})

test('queues the calls of Nacos on gRPC, but not the check of a connection', async () => {
  await using t = await setUp()
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  const listed = client.ask('ServiceListRequest', { pageNo: 1, pageSize: 10 })
  const { serve } = await t.next()
  await client.ask('HealthCheckRequest')
  serve()
  expect(await listed).toMatchObject({ resultCode: 200 })
})
