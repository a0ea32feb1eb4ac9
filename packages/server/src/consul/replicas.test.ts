import { afterAll, beforeEach, describe, expect, test } from 'vitest'
import { setUpConsulAgent, spring } from '../testing/protocols/consul-agent-harness.ts'
import { meantByOther } from './ids.ts'
import { RegistrationIndex } from './registration-index.ts'

const t = await setUpConsulAgent({
  limits: { changeRingSize: 16 },
  trustedProxies: ['10.6.0.0/24', '127.0.0.1'],
})
afterAll(() => t[Symbol.asyncDispose]())
beforeEach(async () => {
  t.targets.failing.clear()
  for (const key of t.plane.serviceKeys()) {
    const { own } = t.plane.snapshot(key)
    await Promise.all([...own].map(({ id }) => t.plane.cancelAnywhere({ ...key, id })))
  }
})

const [A, B] = ['10.1.0.1', '10.1.0.2']
const [a, b, operator] = [t.from(A), t.from(B), t.from('10.2.0.1')]
const TTL = { Check: { TTL: '30s' } }
const PASS = 'agent/check/pass/service:orders-8080'
const WAY_OUT = expect.stringContaining('spring.cloud.consul.discovery.instance-id') as string

describe('replicas with one id', () => {
  test('are separate instances on separate nodes, and each ends only itself', async () => {
    await Promise.all([a.register(spring(A)), b.register(spring(B))])
    await t.pass(1_000)
    expect(t.stored()).toEqual([`orders-8080:${A} up`, `orders-8080:${B} up`])
    const places = (await t.health()).map(({ Node, Service }) => `${Node.Node} ${Service.ID}`)
    expect(places.sort()).toEqual([`${A} orders-8080`, `${B} orders-8080`])
    await b.put('agent/service/maintenance/orders-8080?enable=true')
    await a.deregister()
    expect(t.stored()).toEqual([`orders-8080:${B} out_of_service`])
    await b.deregister()
  })

  test('report only their own checks', async () => {
    await a.register(spring(A, TTL))
    await b.register(spring(B, TTL))
    await b.put(PASS)
    expect(t.stored()).toEqual([`orders-8080:${A} starting`, `orders-8080:${B} up`])
    expect(await operator.put(PASS)).toEqual({ status: 500, text: WAY_OUT })
  })

  test.each([
    ['first', a, B],
    ['second', b, A],
  ])('ignore late calls of the %s, which is gone', async (_which, gone, last) => {
    await a.register(spring(A, TTL))
    await b.register(spring(B, TTL))
    await gone.deregister()
    expect((await gone.deregister()).status).toBe(200)
    expect((await gone.put(PASS)).status).toBe(500)
    expect((await gone.put('agent/service/maintenance/orders-8080?enable=true')).status).toBe(404)
    expect(t.stored()).toEqual([`orders-8080:${last} starting`])
    await operator.deregister()
    expect(t.stored()).toEqual([])
  })

  test('are remembered by a new index, and by the replicas that follow them', async () => {
    await a.register(spring(A))
    await b.register(spring(B))
    await b.deregister()
    await t.from('10.1.0.3').register(spring('10.1.0.3'))
    await a.deregister()
    const finder = { index: new RegistrationIndex(t.plane), among: () => true }
    const meantBy = (name: string) =>
      meantByOther(finder, { agent: { name, address: name }, by: 'id', id: 'orders-8080' })
    expect(meantBy(B)).toBe('gone')
    expect(meantBy('10.2.0.1')).toMatchObject({ key: { id: 'orders-8080:10.1.0.3' } })
  })

  test('learn of a replica that another node has accepted at the same moment', async () => {
    await a.register(spring(A, TTL))
    const ref = { env: 'default', service: 'orders', id: `orders-8080:${B}` }
    const foreign = `consul {"id":"orders-8080","node":"${B}"}`
    await t.persistent.register({
      ref,
      body: { addresses: [], persistent: true, foreign },
      from: B,
    })
    await t.pass(2_000)
    await t.plane.cancelAnywhere(ref)
    await b.deregister()
    expect(t.stored()).toEqual([`orders-8080:${A} starting`])
  })

  test('refuse an operator, who can name the node instead', async () => {
    await a.register(spring(A))
    await b.register(spring(B))
    expect(await operator.deregister()).toEqual({ status: 400, text: WAY_OUT })
    await operator.put('catalog/deregister', { Node: A, ServiceID: 'orders-8080' })
    expect(t.stored()).toEqual([expect.stringContaining(B)])
  })

  test('protect the last one also when they were too many to name', async () => {
    const hosts = Array.from({ length: 20 }, (_, at) => `10.3.0.${at + 1}`)
    for (const host of hosts) await t.from(host).register(spring(host, TTL))
    // More changes than the feed keeps, without a request to the front.
    for (const host of hosts.slice(1)) {
      const key = { env: 'default', service: 'orders', id: `orders-8080:${host}` }
      await t.plane.cancelAnywhere(key)
    }
    expect((await t.from('10.3.0.20').deregister()).status).toBe(400)
    expect(t.stored()).toEqual(['orders-8080:10.3.0.1 starting'])
    await t.from('10.3.0.1').deregister()
    expect(t.stored()).toEqual([])
  })

  test('may share a host with different ports', async () => {
    await a.register(spring('host', { ...TTL, Port: 1 }))
    await b.register(spring('host', { ...TTL, Port: 2 }))
    await a.deregister()
    await b.register(spring('host', { ...TTL, Port: 2 }))
    expect(t.stored()).toEqual(['orders-8080:host:2 starting'])
  })

  test('may all register localhost', async () => {
    await a.register(spring('localhost', TTL))
    await b.register(spring('localhost', TTL))
    expect(t.stored()).toHaveLength(2)
  })
})

test('a container that returns with a new IP address and its old name takes its place', async () => {
  t.targets.names.set('pod', A)
  await a.register(spring('pod'))
  t.targets.names.set('pod', B)
  await b.register(spring('pod'))
  await a.deregister()
  await t.pass(11_000)
  expect(t.stored()).toEqual(['orders-8080:pod up'])
  expect(await t.health()).toMatchObject([{ Node: { Node: B } }])
})

describe.each([
  ['NAT', t.from('10.4.0.1')],
  ['a proxy', t.from('10.4.0.1', { 'x-forwarded-for': '10.5.0.1' })],
  ['a trusted proxy that names no address', t.from('10.6.0.1', { 'x-forwarded-for': 'unknown' })],
])('behind %s', (_what, behind) => {
  test('a second replica is refused, until the first is down', async () => {
    await behind.register(spring(A, TTL))
    expect(await behind.register(spring(B, TTL))).toEqual({ status: 409, text: WAY_OUT })
    await behind.put(PASS.replace('pass', 'fail'))
    expect((await behind.register(spring(B, TTL))).status).toBe(409)
    await behind.put(PASS)
    await t.pass(32_000)
    expect((await behind.register(spring(B, TTL))).status).toBe(200)
    expect(t.stored()).toEqual([`orders-8080:${B} starting`])
  })

  test('a refused replica cannot deregister or drain the first', async () => {
    await behind.register(spring(A, TTL))
    await behind.put(PASS)
    await behind.register(spring(B, TTL))
    await t.pass(2_000)
    const drain = 'agent/service/maintenance/orders-8080?enable=true'
    expect(await behind.deregister()).toEqual({ status: 400, text: WAY_OUT })
    expect(await behind.put(drain)).toEqual({ status: 400, text: WAY_OUT })
    expect((await behind.put(PASS)).status).toBe(200)
    expect(t.stored()).toEqual([`orders-8080:${A} up`])
    await t.pass(32_000)
    await behind.deregister()
    expect(t.stored()).toEqual([])
  })

  test('unique ids work', async () => {
    await behind.register(spring(A, { ...TTL, ID: 'a' }))
    await behind.register(spring(B, { ...TTL, ID: 'b' }))
    await behind.put('agent/check/pass/service:b')
    await behind.deregister('a')
    expect(t.stored()).toEqual([`b:${B} up`])
  })
})

describe('behind a trusted proxy', () => {
  const through = (proxy: string, client: string, more = {}) =>
    t.from(proxy, { 'x-forwarded-for': client, ...more })

  test('replicas with one id report and end only themselves, through any proxy', async () => {
    await through('10.6.0.1', A).register(spring(A, TTL))
    await through('10.6.0.1', `${A}, ${B}`).register(spring(B, { ...TTL, Address: '' }))
    await through('10.6.0.2', B).put(PASS)
    expect(t.stored()).toEqual([`orders-8080:${A} starting`, `orders-8080:${B} up`])
    await through('10.6.0.2', A).deregister()
    await through('10.6.0.2', A).deregister()
    expect(t.stored()).toEqual([`orders-8080:${B} up`])
    expect(await b.read('agent/services')).toHaveProperty('orders-8080')
  })

  test('another proxy cannot name a replica, and the refusal names the option', async () => {
    await a.register(spring(A, TTL))
    await b.register(spring(B, TTL))
    const other = through('10.4.0.1', A)
    const text = expect.stringContaining('--trusted-proxies') as string
    expect(await other.deregister()).toEqual({ status: 400, text })
    expect(await other.put(PASS)).toEqual({ status: 500, text })
    expect(await other.register({ Name: 'orders' })).toEqual({ status: 400, text })
  })

  test.each([
    ['127.0.0.1', '10.6.0.1', '10.6.0.1'],
    ['127.0.0.1, 10.6.0.2', '10.6.0.1', '10.6.0.2'],
    [`${B}, ::1`, '10.6.0.1', '10.6.0.1'],
    ['::1', '127.0.0.1', '127.0.0.1'],
  ])('the client %s of %s is on the machine %s', async (client, proxy, machine) => {
    await through(proxy, client).register({ Name: 'orders' })
    expect(await t.from(machine).read('agent/services')).toHaveProperty('orders')
  })

  test('mirrors on all machines are one agent', async () => {
    const mirror = { via: '1.1 rollcall-mirror, 1.1 balancer' }
    await through('10.6.0.1', A, mirror).register(spring('web', TTL))
    const seen = await through('10.6.0.1', B, mirror).read('agent/services')
    expect(seen).toHaveProperty('orders-8080')
  })
})

test('explain names the stored id for the id as it was sent', async () => {
  await a.register(spring(A, TTL))
  const { similar } = t.plane.explain({ env: 'default', service: 'orders', id: 'orders-8080' })
  expect(similar).toMatchObject([{ id: `orders-8080:${A}` }])
})

test('a known id replaces its service under a new name, port or address', async () => {
  await a.register({ ID: 'x', Name: 'old', Port: 1 })
  await a.register({ ID: 'x', Name: 'orders', Port: 2 })
  await a.put('agent/service/maintenance/x?enable=true')
  await a.register({ ID: 'x', Name: 'orders', Port: 3, Address: 'db.example' })
  expect([t.stored('old'), t.stored()]).toEqual([[], ['x:db.example out_of_service']])
  await a.deregister('x')
})

test('an empty address is that of the caller, which a proxy hides', async () => {
  await t.from('::ffff:10.1.0.7').register({ Name: 'orders', Port: 80 })
  await t.from('fd00::7').register({ Name: 'orders', Port: 80 })
  expect((await t.api('GET /services/orders')).body).toMatchObject({
    instances: [
      { id: 'orders:10.1.0.7', addresses: ['http://10.1.0.7:80'] },
      { id: 'orders:fd00--7', addresses: ['http://[fd00::7]:80'] },
    ],
  })
  const refused = await t.from(A, { via: 'x' }).register({ Name: 'orders' })
  expect(refused).toEqual({ status: 400, text: expect.stringContaining('set Address') as string })
})

test('both loopback addresses are one agent', async () => {
  await t.from('::1').register({ Name: 'orders' })
  expect(await t.from('127.0.0.1').read('agent/services')).toHaveProperty('orders')
  expect(await a.read('agent/services')).toEqual({})
})

test.each(['/team/web/1', 'a b@c#d?', '订单', '__proto__', 'x'.repeat(256)])(
  'the id %s returns as sent',
  async (ID) => {
    await a.register({ ID, Name: 'orders', Check: { TTL: '1m' } })
    expect((await a.put(`agent/check/pass/service:${encodeURIComponent(ID)}`)).status).toBe(200)
    expect(Object.keys((await a.read('agent/services')) as object)).toEqual([ID])
    await a.deregister(encodeURIComponent(ID).replaceAll('%2F', '/'))
    expect(t.stored()).toEqual([])
  },
)
