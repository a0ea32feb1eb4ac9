import { expect, test } from 'vitest'
import { recordingLog } from '../testing/observers/recording-log.ts'
import { setUpConsulAgent, spring } from '../testing/protocols/consul-agent-harness.ts'
import { setUp as setUpWithTokens } from './testing/set-up.ts'

const HOSTS = { a: '10.1.0.1', b: '10.1.0.2', c: '10.1.0.3' }
const Check = { TTL: '1h', Status: 'passing' }
const STORK = { 'user-agent': 'Vert.x-WebClient/4.5.21' }
const WAY_OUT = expect.stringContaining('rollcall cancel') as string

async function setUp() {
  const { log, lines } = recordingLog()
  const t = await setUpConsulAgent({ log })
  for (const [ID, host] of Object.entries(HOSTS))
    await t.from(host).register(spring(host, { ID, Check }))
  return Object.assign(t, {
    logged: lines,
    a: t.from(HOSTS.a),
    b: t.from(HOSTS.b),
    ids: () => t.stored().map((line) => line.split(':')[0]),
  })
}

test.for(['a b c', 'c b a'])('a replica that deregisters %s removes only itself', async (ids) => {
  await using t = await setUp()
  for (const id of ids.split(' '))
    expect(await t.a.deregister(id)).toEqual({ status: 200, text: id === 'a' ? '' : WAY_OUT })
  expect(t.ids()).toEqual(['b', 'c'])
})

test('a machine counts as a replica for five minutes after its instance was removed in any way', async () => {
  await using t = await setUp()
  await t.pass(2_000)
  await t.plane.cancelAnywhere({ env: 'default', service: 'orders', id: 'a:10.1.0.1' })
  await t.pass(299_000)
  await t.a.deregister('b')
  expect(t.ids()).toEqual(['b', 'c'])
  await t.pass(1_000)
  await t.a.deregister('b')
  expect(t.ids()).toEqual(['c'])
})

test('a replica that has registered from another address removes only itself', async () => {
  await using t = await setUp()
  await t.from('10.9.0.4').register(spring('10.1.0.4', { ID: 'd', Name: 'Orders', Check }))
  for (const id of ['a', 'd', 'b']) await t.from('10.1.0.4').deregister(id)
  expect([t.ids(), t.stored('Orders')]).toEqual([['a', 'b', 'c'], []])
})

test.for(['d.example', '172.17.0.2'])(
  'Stork removes only itself although it has registered %s',
  async (address) => {
    await using t = await setUp()
    const stork = t.from('10.1.0.4', STORK)
    await stork.register(spring(address, { ID: 'd', Check }))
    for (const id of ['a', 'd', 'b']) await stork.deregister(id)
    expect(t.ids()).toEqual(['a', 'b', 'c'])
  },
)

test.for(['d.example', '10.1.0.4'])(
  'a script that has registered %s removes the instances of other machines',
  async (address) => {
    await using t = await setUp()
    const script = t.from('10.2.0.1', { 'user-agent': 'curl/8.0' })
    await script.register(spring(address, { ID: 'd', Check }))
    for (const id of ['a', 'd', 'b']) await script.deregister(id)
    expect(t.ids()).toEqual(['c'])
  },
)

test('a replica can end the maintenance of a sibling, but cannot start it', async () => {
  await using t = await setUp()
  const path = 'agent/service/maintenance/b?enable='
  expect(await t.a.put(`${path}true`)).toEqual({ status: 404, text: WAY_OUT })
  expect(t.stored()).toContain('b:10.1.0.2 up')
  await t.b.put(`${path}true`)
  await t.a.put(`${path}false`)
  expect(t.stored()).toContain('b:10.1.0.2 up')
})

test('a replica cleans up all critical siblings, but Stork spares drained and new ones', async () => {
  await using t = await setUp()
  await t.b.put('agent/check/fail/service:b')
  await t.from(HOSTS.c).put('agent/service/maintenance/c?enable=true')
  await t.b.register(spring(HOSTS.b, { ID: 'new', Check: { TTL: '1h' } }))
  for (const id of ['b', 'c', 'new']) await t.from(HOSTS.a, STORK).deregister(id)
  expect(t.ids()).toEqual(['a', 'c', 'new'])
  for (const id of ['c', 'new']) await t.a.deregister(id)
  expect(t.ids()).toEqual(['a'])
})

test('the log names an ignored deregistration', async () => {
  await using t = await setUp()
  for (const id of ['a', 'b']) await t.a.deregister(id)
  expect(t.logged.filter((line) => line.includes('its sibling'))).toEqual([
    expect.stringMatching(/^warn.*"b:10.1.0.2".*"10.1.0.1"/),
  ])
})

test('scripts on other machines, behind a proxy, or that name the node remove healthy instances', async () => {
  await using t = await setUp()
  const script = t.from('10.2.0.1')
  for (const ID of ['m1', 'm2']) await script.register({ Name: 'mail', ID })
  await script.deregister('m1')
  const listed = { Node: '10.2.0.1', Address: '10.2.0.1', Service: { Service: 'orders', ID: 'x' } }
  await script.put('catalog/register', listed)
  await script.deregister('a')
  const proxied = t.from('10.2.0.2', { via: '1.1 proxy' })
  await proxied.register(spring('p.example', { ID: 'p', Check }))
  await proxied.deregister('b')
  await t.a.put('catalog/deregister', { Node: HOSTS.c, ServiceID: 'c' })
  expect(t.ids().sort()).toEqual(['p', 'x'])
})

test("a caller with another principal is an operator, also on a replica's machine", async () => {
  await using t = await setUpWithTokens()
  for (const [ID, host] of Object.entries(HOSTS))
    await t.by('orders', host).register({ Name: 'orders', ID, Check })
  const [replica, operator] = [t.by('orders', HOSTS.a), t.by('ops', HOSTS.a)]
  await operator.deregister('b')
  for (const id of ['c', 'a', 'c']) await replica.deregister(id)
  expect(t.stored()).toEqual([`c:${HOSTS.c} up`])
  await operator.deregister('c')
  expect(t.stored()).toEqual([])
})

const VIRTUAL = '10.7.0.1'
const UNCHECKED = { Check: null }

async function setUpSharing() {
  const { log, lines } = recordingLog()
  const t = await setUpConsulAgent({ log })
  return Object.assign(t, {
    async register(from: string, address: string, more: object = { Check }) {
      expect((await t.from(from).register(spring(address, more))).status).toBe(200)
    },
    warnings: () => lines.filter((line) => line.includes('seem to share an id')),
  })
}

test('warns once of replicas that start together with one id and a virtual address', async () => {
  await using t = await setUpSharing()
  await t.register(HOSTS.a, VIRTUAL)
  await t.pass(59_000)
  await t.register(HOSTS.b, VIRTUAL)
  expect(t.stored()).toHaveLength(1)
  expect(t.warnings()).toEqual([
    expect.stringMatching(
      /^warn.*"orders","id":"orders-8080".*0.7.0.1.. from 10.1.0.2 has replaced .* from 10.1.0.1\..*own id/,
    ),
  ])
  for (const from of [HOSTS.a, HOSTS.b]) await t.register(from, VIRTUAL)
  expect(t.warnings().filter((line) => line.includes('10.1.0.2 has replaced'))).toHaveLength(1)
})

test.for([
  ['10.4.0.1', {}],
  ['a proxy', { via: '1.1 proxy' }],
] as const)('warns of replicas without checks that replace each other from %s', async (row) => {
  await using t = await setUpSharing()
  const [from, headers] = row
  for (const host of [HOSTS.a, HOSTS.b])
    await t.from('10.4.0.1', headers).register(spring(host, UNCHECKED))
  expect(t.stored()).toEqual([`orders-8080:${HOSTS.b} up`])
  expect(t.warnings()).toEqual([expect.stringContaining(`from ${from} has replaced`)])
})

test('does not warn of a restart, or of a successor to an old, failed or removed instance', async () => {
  await using t = await setUpSharing()
  await t.register(HOSTS.a, VIRTUAL)
  await t.register(HOSTS.a, VIRTUAL)
  await t.pass(60_000)
  await t.register(HOSTS.b, VIRTUAL)
  await t.from(HOSTS.b).deregister()
  await t.register(HOSTS.c, VIRTUAL)
  await t.from(HOSTS.c).put('agent/check/fail/service:orders-8080')
  await t.register(HOSTS.a, VIRTUAL)
  expect(t.warnings()).toEqual([])
})

test('does not warn of a new name, a move in the catalog, or a caller at its own address', async () => {
  await using t = await setUpSharing()
  await t.register(HOSTS.a, VIRTUAL, { ID: 'renamed', Name: 'old', Check })
  await t.register(HOSTS.b, VIRTUAL, { ID: 'renamed', Check })
  for (const address of [HOSTS.b, HOSTS.a, HOSTS.c]) await t.register(HOSTS.a, address, UNCHECKED)
  for (const Address of [HOSTS.a, HOSTS.b]) {
    const body = { Node: 'n', Address: VIRTUAL, Service: { Service: 'db', Address } }
    expect((await t.from(HOSTS.a).put('catalog/register', body)).status).toBe(200)
  }
  await t.from(HOSTS.a).put('catalog/register', {
    Node: HOSTS.c,
    Address: HOSTS.c,
    Service: { Service: 'orders', ID: 'taken', Address: VIRTUAL },
  })
  await t.register(HOSTS.c, VIRTUAL, { ID: 'taken', Check })
  await t.from(HOSTS.a).put('catalog/register', {
    Node: HOSTS.c,
    Address: HOSTS.c,
    Service: { Service: 'orders', ID: 'taken', Address: VIRTUAL, Port: 1 },
  })
  expect(t.warnings()).toEqual([])
})
