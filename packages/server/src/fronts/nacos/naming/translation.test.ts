import { hostname } from 'node:os'
import { escapeName, isName, type Instance } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { CALLERS } from '../../../security/index.ts'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { serviceIn } from '../names.ts'
import { setUpNacos } from '../testing/calls.ts'
import { NacosLists, type InstanceListQuery } from './lists.ts'

const shared = setUpOnce(setUpNacos)

async function natively(service: string, env = 'default'): Promise<Instance[]> {
  const { body } = await (
    await shared()
  ).api(`GET /services/${encodeURIComponent(service)}?env=${env}`)
  return body['instances'] as Instance[]
}

test('returns an instance as it was sent, and shows others an address and a whole weight', async () => {
  const t = await shared()
  const metadata = { city: '杭州', empty: '', 'dubbo.endpoints': '[{"port":1}]' }
  const sent = { serviceName: 'sent', clusterName: 'default', weight: 0.3, metadata }
  expect((await t.enter(sent)).text).toBe('ok')

  expect(await t.hosts({ serviceName: 'DEFAULT_GROUP@@sent' })).toEqual([
    {
      instanceId: '10.0.0.5#8080#default#DEFAULT_GROUP@@sent',
      ip: '10.0.0.5',
      port: 8080,
      weight: 0.3,
      healthy: true,
      enabled: true,
      ephemeral: true,
      clusterName: 'default',
      serviceName: 'DEFAULT_GROUP@@sent',
      metadata,
      instanceHeartBeatInterval: 5_000,
      instanceHeartBeatTimeOut: 15_000,
      ipDeleteTimeout: 15_000,
      instanceIdGenerator: 'simple',
    },
  ])
  expect(await natively('sent')).toMatchObject([
    { id: '10.0.0.5:8080/default', addresses: ['http://10.0.0.5:8080'], weight: 1, ttlMs: 15_000 },
  ])
})

test.each([
  [{ weight: 0 }, { weight: 0 }],
  [{ weight: 2.5 }, { weight: 3 }],
  [{ healthy: false }, { status: 'down' }],
  [{ enabled: false }, { status: 'out_of_service' }],
  [{ enabled: false, healthy: false }, { status: 'out_of_service' }],
  [
    { ephemeral: false, weight: 0.5, clusterName: '东' },
    { persistent: true, status: 'up' },
  ],
  [
    { ephemeral: false, enabled: false },
    { persistent: true, status: 'out_of_service' },
  ],
  [{ metadata: { secure: 'true' } }, { addresses: ['https://10.0.0.5:8080'] }],
  [{ metadata: { protocol: 'tri' } }, { addresses: ['tri://10.0.0.5:8080'] }],
  [{ metadata: { protocol: 'a b' } }, { addresses: ['http://10.0.0.5:8080'] }],
  [{ metadata: { 'preserved.heart.beat.timeout': '1' } }, { ttlMs: 10_000 }],
  [{ metadata: { 'preserved.heart.beat.timeout': '60000' } }, { ttlMs: 60_000 }],
  [{ ip: '[fd00::5]' }, { addresses: ['http://[fd00::5]:8080'], hostname: 'fd00::5' }],
  [{ ip: 'fd00::5' }, { addresses: ['http://[fd00::5]:8080'] }],
  [
    { ip: 'web_1', port: 0 },
    { addresses: [], hostname: 'web_1' },
  ],
  [{ ip: `${'a'.repeat(200)}.example` }, { protocol: 'nacos' }],
])('keeps %j, which others see as %j', async (fields, seen) => {
  const t = await shared()
  const serviceName = `kept-${t.plane.revision}`
  const sent = { serviceName, ip: '10.0.0.5', port: 8080, ...fields }
  await t.enter(sent)

  expect((await t.nacos('GET /v2/ns/instance', sent)).body['data']).toMatchObject(fields)
  expect(await natively(serviceName)).toMatchObject([seen])
})

test('keeps groups, namespaces and capitals apart, and takes public for the env of the node', async () => {
  const t = await shared()
  const places = [
    { serviceName: 'apart', namespaceId: 'public' },
    { serviceName: 'Apart' },
    { serviceName: 'apart', groupName: 'SHOP' },
    { serviceName: 'apart', namespaceId: '测试' },
  ]
  for (const [port, place] of places.entries()) await t.enter({ ...place, port: port + 1 })
  const ports = async (fields: Record<string, string>) =>
    (await t.hosts(fields)).map(({ port }) => port)

  for (const [at, place] of places.entries()) {
    expect(await ports(place as Record<string, string>)).toEqual([at + 1])
  }
  expect(await ports({ serviceName: 'apart', namespaceId: '' })).toEqual([1])
  expect(await ports({ serviceName: 'SHOP@@apart', groupName: 'DEFAULT_GROUP' })).toEqual([3])
  expect(await natively(escapeName('SHOP@@apart'))).toHaveLength(1)
  expect(await natively('apart', escapeName('测试'))).toHaveLength(1)
})

test("takes Dubbo's names up to the limit of Nacos, and lists them whole", async () => {
  const t = await shared()
  const long = `providers:com.example.${'order.'.repeat(78)}Facade`
  const names = ['providers:com.example.Outer$Api::', `${long}:1.0.0:a`, `${long}:1.0.0:b`]
  for (const groupName of ['DEFAULT_GROUP', '订'.repeat(40)]) {
    const at = { groupName, namespaceId: 'dubbo' }
    for (const serviceName of names) await t.enter({ ...at, serviceName })

    const { body } = await t.nacos('GET /v1/ns/service/list', at)
    expect((body['doms'] as string[]).toSorted()).toEqual(names)
    expect(await t.hosts({ ...at, serviceName: `${long}:1.0.0:b` })).toMatchObject([
      { serviceName: `${groupName}@@${long}:1.0.0:b` },
    ])
  }
  const stored = [...t.plane.list({ env: 'dubbo' })].map(({ service }) => service)
  expect(stored.filter(isName)).toHaveLength(6)
  expect(stored.filter((name) => name.startsWith('providers:com.example.'))).toHaveLength(3)
})

test('lists the services of a group by pages, of which 0 is the first', async () => {
  const t = await shared()
  for (const serviceName of ['a', 'b', 'c', 'G@@d'])
    await t.enter({ serviceName, namespaceId: 'p' })
  t.register({ env: 'p', service: 'infra.machine' })
  const page = async (fields: object) =>
    (await t.nacos('GET /v1/ns/service/list', { namespaceId: 'p', ...fields })).body

  expect(await page({ pageNo: 0, pageSize: 2 })).toEqual({ count: 3, doms: ['a', 'b'] })
  expect(await page({ pageNo: 2, pageSize: 2 })).toEqual({ count: 3, doms: ['c'] })
  expect(await page({ pageNo: 2, pageSize: 2 ** 31 - 1 })).toEqual({ count: 3, doms: [] })
  expect(
    (await t.nacos('GET /v2/ns/service/list', { namespaceId: 'p', groupName: 'G' })).body,
  ).toEqual({ code: 0, message: 'success', data: { count: 1, services: ['d'] } })
})

test('a kept page of services follows each service that appears or disappears', async () => {
  const t = await shared()
  const names = async () =>
    (await t.nacos('GET /v1/ns/service/list', { namespaceId: 'kept' })).body['doms']
  const [a, b] = [
    { env: 'kept', service: 'a', id: '1' },
    { env: 'kept', service: 'b', id: '1' },
  ]
  t.register(a)
  expect(await names()).toEqual(['a'])
  const { listRevision } = t.plane
  t.register({ ...a, id: '2' })
  t.plane.cancel(a)
  expect([t.plane.listRevision, await names()]).toEqual([listRevision, ['a']])
  t.register(b)
  expect(await names()).toEqual(['a', 'b'])
  t.plane.cancel({ ...a, id: '2' })
  expect(await names()).toEqual(['b'])
})

test('a kept page shows a long name as soon as an instance of Nacos supplies it', async () => {
  const t = await shared()
  const at = { namespaceId: 'long', serviceName: `providers:${'order.'.repeat(78)}Facade` }
  const names = async () => (await t.nacos('GET /v1/ns/service/list', at)).body['doms']
  const other = { ...serviceIn('default', { ...at, namespace: 'long' }).key, id: 'other' }
  t.register(other)
  expect(await names()).not.toEqual([at.serviceName])
  await t.enter(at)
  t.plane.cancel(other)
  expect(await names()).toEqual([at.serviceName])
})

test('shows the instances of other protocols with a port, unless they are out of service', async () => {
  const t = await shared()
  const add = (id: string, addresses: string[], more = {}) =>
    t.register({ service: 'other', id }, { addresses, ...more })
  add('a', ['https://a:1', 'http://a:9'], { weight: 7, metadata: { b: 'c' } })
  add('b', ['grpc://[fd00::2]:2'], { status: 'starting' })
  add('c', ['http://c:3'], { status: 'out_of_service' })
  add('d', [])

  expect(await t.hosts({ serviceName: 'other', clusters: 'x,DEFAULT' })).toMatchObject([
    { ip: 'a', port: 1, weight: 7, healthy: true, metadata: { b: 'c', secure: 'true' } },
    { ip: '[fd00::2]', port: 2, healthy: false, clusterName: 'DEFAULT' },
  ])
  expect(await t.hosts({ serviceName: 'other', healthyOnly: true })).toHaveLength(1)
  expect(await t.hosts({ serviceName: 'other', clusters: 'default' })).toEqual([])
})

test('answers a list in the form of each version, also for an unknown service', async () => {
  const t = await shared()
  const list = async (at: string, fields: object) =>
    (await t.nacos(`GET ${at}/ns/instance/list`, { serviceName: 'none', ...fields })).body
  const info = { name: 'DEFAULT_GROUP@@none', groupName: 'DEFAULT_GROUP', clusters: 'a', hosts: [] }

  expect(await list('/v1', { clusters: 'a' })).toMatchObject(info)
  expect(await list('/v2', { clusterName: 'a' })).toMatchObject({ code: 0, data: info })
  expect(await list('/v3/client', {})).toEqual({ code: 0, message: 'success', data: [] })
})

async function listsOf(serviceName: string) {
  const t = await shared()
  const lists = new NacosLists(t.options)
  const service = serviceIn('default', { serviceName })
  const query: InstanceListQuery = {
    service,
    clusters: '',
    healthyOnly: false,
    form: 'grpc',
    isSubscribed: true,
  }
  return async (address?: string) => lists.get(t.operationsOf({ ...CALLERS.root, address }), query)
}

test('lastRefTime rises with each change, also within a millisecond, and callers share a list', async () => {
  const t = await shared()
  const get = await listsOf('timed')
  const times = [(await get()).lastRefTime]
  for (const id of ['a', 'b']) {
    t.register({ service: 'timed', id })
    expect(await get('10.0.0.1')).toBe(await get('10.0.0.2'))
    times.push((await get()).lastRefTime)
  }
  await t.clock.advance(50)
  const { content, end } = await get()

  expect(times.map((time) => time - t.clock.wallMs())).toEqual([-50, -49, -48])
  // Not the time of the change: the client may bring a later copy from another node.
  expect(JSON.parse(content.toString() + end)).toMatchObject({
    name: 'timed',
    lastRefTime: t.clock.wallMs(),
  })
})

test('offers the loopback address of another protocol only on its machine', async () => {
  const t = await shared()
  t.register(
    { service: 'near' },
    { hostname: hostname(), addresses: ['http://127.0.0.1:1', 'http://10.0.0.5:2'] },
  )
  const get = await listsOf('near')

  expect((await get('127.0.0.1')).content.toString()).toContain('"ip":"127.0.0.1","port":1')
  expect((await get('203.0.113.9')).content.toString()).toContain('"ip":"10.0.0.5","port":2')
})

test("has Prometheus' targets of a name in all groups, with valid labels", async () => {
  const t = await shared()
  const metadata = { 'a.b-c': '1', __address__: 'elsewhere', '1st': '2' }
  await t.enter({ namespaceId: 'seen', groupName: 'G', ip: '[fd00::5]', metadata })
  await t.enter({ namespaceId: 'seen', serviceName: 'unasked' })

  expect((await t.nacos('GET /prometheus/namespaceId/seen/service/orders')).body).toEqual([
    { targets: ['[fd00::5]:8080'], labels: { __meta_clusterName: 'DEFAULT', a_b_c: '1' } },
  ])
})
