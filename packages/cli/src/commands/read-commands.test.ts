import { instanceOf } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { run } from '../testing/run.ts'
import { refusal, standIn } from '../testing/stand-in.ts'

const summary = (service: string) => ({
  service,
  env: 'prod',
  instanceCount: 3,
  upCount: 2,
  zones: { z1: 2, z2: 1 },
  revision: 1,
  protected: null,
})

const view = {
  service: 'orders',
  env: 'prod',
  revision: 4,
  token: 't',
  protected: { reason: 'mass_lapse', since: 0, held: 2, endsAt: 3_600_000 },
  instances: [
    instanceOf({ tags: ['x', 'y'], version: '1.0' }),
    instanceOf({ id: 'b', addresses: [], status: 'down', heldSince: 1_000 }),
  ],
}

test('services reads every page and prints one line per service', async () => {
  await using registry = await standIn(({ query }) => ({
    status: 200,
    body:
      query['cursor'] === undefined
        ? { services: [summary('orders')], next: 'more' }
        : { services: [summary('orders-api')], next: null },
  }))

  const { code, out } = await run(['services', '--server', registry.url, '--prefix', 'ord'])

  expect(code).toBe(0)
  expect(out).toEqual([
    'SERVICE     ENV   INSTANCES  UP  ZONES      PROTECTED',
    'orders      prod  3          2   z1:2,z2:1  -',
    'orders-api  prod  3          2   z1:2,z2:1  -',
  ])
  expect(registry.seen[0]).toMatchObject({
    path: '/registry/v1/services',
    query: { prefix: 'ord' },
  })
})

test('services --json prints one document', async () => {
  await using registry = await standIn(() => ({
    status: 200,
    body: { services: [summary('orders')], next: null },
  }))
  const { out } = await run(['services', '--server', registry.url, '--json'])
  expect(out).toHaveLength(1)
  expect(JSON.parse(out[0] ?? '')).toEqual({ services: [summary('orders')] })
})

test('instances sends its filters and shows protected instances', async () => {
  const none = { count: 0, instances: [], unanswered: [] }
  await using registry = await standIn(({ path }) => ({
    status: 200,
    body: path.endsWith('/overdue') ? none : view,
  }))
  const filters = '--zone z1 --status up --tag x --version 1.0 --meta a=b=c --meta d='.split(' ')

  const { code, out } = await run([
    'instances',
    'team/orders',
    '--server',
    registry.url,
    ...filters,
  ])

  expect(code).toBe(0)
  expect(out).toEqual([
    'ID  ENV   ZONE  STATUS  ADDRESSES    VERSION  WEIGHT  TAGS  HEARTBEAT',
    'a   prod  z1    up      http://h:80  1.0      1       x,y   -',
    'b   prod  z1    down    -            -        1       -     stopped: kept by protection since 1970-01-01T00:00:01Z',
    'Protection keeps 2 instances without heartbeats listed, because many were not renewed at once: since 1970-01-01T00:00:00Z, ' +
      'until 1970-01-01T01:00:00Z at the latest.',
  ])
  expect(registry.seen[0]).toMatchObject({
    path: '/registry/v1/services/team%2Forders',
    query: {
      zone: 'z1',
      status: 'up',
      tag: 'x',
      version: '1.0',
      'metadata.a': 'b=c',
      'metadata.d': '',
    },
  })
})

test('instances --json prints the response unchanged', async () => {
  await using registry = await standIn(() => ({ status: 200, body: view }))
  const { out } = await run(['instances', 'orders', '--json', '--server', registry.url])
  expect(out).toHaveLength(1)
  expect(JSON.parse(out[0] ?? '')).toEqual(view)
})

test('exits with 3 and the message of the registry if a service does not exist', async () => {
  await using registry = await standIn(() => refusal(404, 'service_not_found', 'Not here.'))
  const argv = ['instances', 'orders', '--server', registry.url]

  expect(await run(argv)).toMatchObject({ code: 3, out: [], err: ['Not here.'] })

  const { code, err } = await run([...argv, '--json'])
  expect(code).toBe(3)
  expect(JSON.parse(err.join('\n'))).toEqual({
    type: 'urn:rollcall:error:service_not_found',
    code: 'service_not_found',
    detail: 'Not here.',
    details: { hint: 1 },
  })
})

test('explain shows verdict, places and history', async () => {
  const explanation = {
    verdict: 'other_env',
    sentence: 'It is in another env.',
    elsewhere: [{ env: 'test', zone: 'z9', id: 'a' }],
    history: [
      { at: 1_000, event: 'registered', node: 'n1' },
      { at: 2_000, event: 'cancelled', node: 'n2', detail: 'by its client' },
    ],
    node: 'n1',
  }
  await using registry = await standIn(() => ({ status: 200, body: explanation }))
  const argv = ['explain', 'orders', 'a', '--server', registry.url, '--zone', 'z1']

  const { code, out } = await run(argv)

  expect(code).toBe(0)
  expect(out).toEqual([
    'other_env: It is in another env.',
    'Answered by node n1.',
    '',
    'ELSEWHERE IN  ZONE  ID',
    'test          z9    a',
    '',
    'AT                    EVENT       NODE  DETAIL',
    '1970-01-01T00:00:01Z  registered  n1',
    '1970-01-01T00:00:02Z  cancelled   n2    by its client',
  ])
  expect(registry.seen[0]).toMatchObject({
    path: '/registry/v1/explain',
    query: { service: 'orders', id: 'a', zone: 'z1' },
  })
  const { text } = await run([...argv, '--json'])
  expect(JSON.parse(text)).toEqual(explanation)
})

test('explain without an id asks about the service, and shows similar names', async () => {
  const never = {
    verdict: 'never_registered',
    sentence: 'Never.',
    elsewhere: [],
    similar: [{ env: 'prod', service: 'order' }],
    history: [],
  }
  await using registry = await standIn(() => ({ status: 200, body: { ...never, node: 'n1' } }))

  const { code, out } = await run(['explain', 'orders', '--server', registry.url])

  expect(code).toBe(0)
  expect(out).toEqual([
    'never_registered: Never.',
    'Answered by node n1.',
    '',
    'SIMILAR IN  ZONE  SERVICE  ID',
    'prod              order',
  ])
  expect(registry.seen[0]?.query).toEqual({ service: 'orders' })
})

test('explain --at shows why a service was short of instances then', async () => {
  const at = new Date(2026, 0, 31, 14, 3).getTime()
  const counts = { instanceCount: 1, upCount: 1 }
  const timeline = {
    env: 'prod',
    service: 'orders',
    at,
    ...counts,
    peak: { at, ...counts },
    sentences: [`At ${new Date(at).toISOString()}, 1 was up.`],
    missing: [],
    missingCount: 0,
    events: [{ at, zone: 'z1', id: 'a', event: 'evicted', ...counts }],
    eventCount: 3,
    completeSince: 0,
    node: 'n1',
  }
  await using registry = await standIn(() => ({ status: 200, body: timeline }))
  const argv = ['explain', 'orders', '--server', registry.url]

  const { code, out } = await run([...argv, '--at', '2026-01-31T14:03'])

  expect([code, registry.seen[0]?.path, registry.seen[0]?.query]).toEqual([
    0,
    '/registry/v1/services/orders/timeline',
    { at: String(at) },
  ])
  expect(out).toEqual([
    'At 2026-01-31 14:03:00, 1 was up.',
    'Answered by node n1.',
    '',
    'AT                   ID  EVENT    STATUS  UP  DETAIL',
    '2026-01-31 14:03:00  a   evicted  -       1',
    '',
    '2 more events are further from that time.',
  ])
  await run([...argv, '--since', '2h'])
  expect(Number(registry.seen[1]?.query['since'])).toBeGreaterThan(at)
  for (const wrong of [
    ['--at', 'noon'],
    ['--since', 'noon'],
    ['--at', '1:00', '--since', '2h'],
    ['a', '--at', '1:00'],
  ]) {
    expect((await run([...argv, ...wrong])).code).not.toBe(0)
  }
  expect(registry.seen).toHaveLength(2)
})
