import { afterAll, afterEach, describe, expect, test } from 'vitest'
import { setUpConsulAgent, spring } from '../../../testing/protocols/consul-agent-harness.ts'
import { accessText, as } from '../../../testing/index.ts'

const t = await setUpConsulAgent()
afterAll(() => t[Symbol.asyncDispose]())

const A = '10.1.0.1'
const a = t.from(A)
const ORDERS = { Name: 'orders', Port: 80 }
const TTL = { TTL: '30s' }
const TCP = { TCP: `${A}:81`, Interval: '1s' }
const KEY = { env: 'default', service: 'orders', id: `orders:${A}` }

afterEach(async () => {
  t.targets.failing.clear()
  for (const Node of [A, 'ext']) await a.put('catalog/deregister', { Node })
})

describe('a registration', () => {
  test('is checked by the node, and removed after its critical time', async () => {
    const Check = { ...TCP, DeregisterCriticalServiceAfter: '5s' }
    expect(await a.register({ ...ORDERS, Check })).toEqual({ status: 200, text: '' })
    await t.pass(1_000)
    expect(await t.checks()).toEqual(['service:orders passing'])
    t.targets.failing.add(81)
    await t.pass(50_000)
    expect(await t.checks()).toEqual(['service:orders critical'])
    await t.pass(15_000)
    expect(t.stored()).toEqual([])
  })

  test('writes nothing when it is repeated', async () => {
    const body = spring(A, { Checks: [TTL] })
    await a.register(body)
    await t.pass(1_000)
    const revisions = () => [t.catalog.catalog.status().revision, t.plane.stats().revision]
    const before = revisions()
    await a.register(body)
    expect(revisions()).toEqual(before)
  })

  test('takes keys in any case, null and empty values, and long tags', async () => {
    const tags = [`traefik.http.routers.a.rule=${'Host(`a.example`) || '.repeat(100)}`]
    const unset = { Kind: '', Proxy: { MeshGateway: {} }, Connect: { Native: false }, meta: null }
    const check = { ttl: '1m', Args: null, ScriptArgs: [], UDP: '', check_id: 'c', notes: 'n' }
    const more = { tagged_addresses: { wan: { address: 'w', port: 1 } }, checks: [{}, check] }
    await a.register({
      name: 'orders',
      tags,
      weights: { passing: 5, warning: 2 },
      ...unset,
      ...more,
    })
    expect(await a.read('agent/service/orders')).toMatchObject({
      Tags: tags,
      Meta: {},
      Weights: { Passing: 5, Warning: 2 },
      TaggedAddresses: { wan: { Address: 'w', Port: 1 } },
    })
    expect(await a.read('agent/checks')).toMatchObject({ c: { Notes: 'n', Type: 'ttl' } })
  })

  test('passes the options of an HTTP check to the node, and shows them to no reader', async () => {
    const HTTP = `https://me:secret@${A}:80/h?key=secret`
    const Check = {
      HTTP,
      Interval: '5s',
      Method: 'POST',
      Header: { A: ['secret'] },
      Body: 'secret',
    }
    await a.register({ ...ORDERS, Check: { ...Check, TLSSkipVerify: true, Timeout: '2s' } })
    expect(t.persistent.bodyOf(KEY)).toMatchObject({
      addresses: [`https://${A}:80`],
      checks: [
        {
          target: HTTP,
          intervalMs: 5_000,
          timeoutMs: 2_000,
          skipVerify: true,
          http: { method: 'POST', headers: [['A', 'secret']], body: 'secret', warningStatus: 429 },
        },
      ],
    })
    expect(JSON.stringify(t.plane.instance(KEY).instance.record)).not.toContain('secret')
  })

  test.each([
    [{ Name: '' }, 'Missing service name'],
    [{ Foo: 1 }, 'unknown field "Foo"'],
    [{ Port: '80' }, 'Port must be'],
    [{ Port: 70_000 }, 'Port must be'],
    [{ Address: '0.0.0.0' }, 'Invalid service address'],
    [{ Weights: { Passing: 0 } }, 'Invalid Weights'],
    [{ Kind: 'connect-proxy' }, 'omit Kind'],
    [{ Connect: { SidecarService: {} } }, 'omit Connect'],
    [{ Proxy: { DestinationServiceName: 'a' } }, 'omit Proxy'],
    [{ Namespace: 'team' }, 'omit Namespace'],
    [{ Check: { Args: ['true'], Interval: '1s' } }, 'script checks'],
    [{ Check: { DockerContainerID: 'c', Args: ['true'] } }, 'Docker checks'],
    [{ Check: { AliasService: 'a' } }, 'alias checks'],
    [{ Checks: [TTL, { UDP: `${A}:1` }] }, 'UDP checks'],
    [{ Check: { H2PING: `${A}:1` } }, 'H2PING checks'],
    [{ Check: { TCP: `${A}:1` } }, 'Interval must be > 0'],
    [{ Check: { ...TCP, ...TTL } }, 'cannot both'],
    [{ Check: { ...TTL, Status: 'fine' } }, 'Invalid check status'],
    [{ Check: { HTTP: `http://${A}`, Interval: '1s', Header: { A: 'b' } } }, 'Header must be'],
    [{ Check: { TCP: '10.7.0.1:1', Interval: '1s' } }, '--call-networks'],
    [{ Check: { TCP: '10.7.0.1:1', Interval: '1s' } }, 'heartbeat.enabled'],
    [{ Name: 'other', Checks: Array.from({ length: 9 }, () => TTL) }, 'checks'],
  ])('with %j is refused, and the earlier one stays', async (more, words) => {
    await a.register({ ...ORDERS, ID: 'orders' })
    const { status, text } = await a.register({ ...ORDERS, ID: 'orders', ...more })
    expect([400, 403, 413]).toContain(status)
    expect(text).toContain(words)
    expect(t.stored()).toEqual([`orders:${A} up`])
  })
})

describe('checks', () => {
  test('a lapsed TTL is critical, and a pass revives it', async () => {
    await a.register({ ...ORDERS, Check: TTL })
    expect(await t.checks()).toEqual(['service:orders critical'])
    await a.put('agent/check/warn/service:orders?note=slow')
    expect((await a.get('agent/health/service/id/orders')).status).toBe(429)
    await t.pass(32_000)
    expect(await a.read('agent/checks')).toMatchObject({
      'service:orders': {
        Status: 'critical',
        Output: expect.stringMatching(/^TTL expired.*slow/) as string,
      },
    })
    await a.put('agent/check/update/service:orders', { Status: 'passing', Output: 'fine' })
    expect(await a.get('agent/health/service/name/orders?format=text')).toEqual({
      status: 200,
      text: 'passing',
    })
  })

  test('several are numbered, have their own status, and only a TTL takes reports', async () => {
    await a.register({ ...ORDERS, Checks: [TCP, TTL] })
    await t.pass(1_000)
    expect(await t.checks()).toEqual(['service:orders:1 passing', 'service:orders:2 critical'])
    const refused = await a.put('agent/check/fail/service:orders:1')
    expect(refused.text).toMatch(/does not have associated TTL$/)
    const filter = encodeURIComponent('Status == critical')
    const critical = (await a.read(`agent/checks?filter=${filter}`)) as object
    expect(Object.keys(critical)).toEqual(['service:orders:2'])
  })

  test('an added one outlasts a registration, unless that replaces the checks', async () => {
    const added = { Name: 'own', ServiceID: 'orders', Status: 'passing', ...TTL }
    expect((await a.put('agent/check/register', added)).status).toBe(404)
    await a.register({ ...ORDERS, Check: TCP })
    await a.put('agent/check/register', added)
    await a.register({ ...ORDERS, Check: TCP })
    await a.put('agent/check/deregister/service:orders')
    expect(await t.checks()).toEqual(['own passing'])
    await a.put('agent/service/register?replace-existing-checks=true', ORDERS)
    expect(await t.checks()).toEqual([])
  })
})

describe('maintenance', () => {
  test('is a drain with its reason, which ends with the service', async () => {
    await a.register(ORDERS)
    await t.from('10.2.0.1').put('agent/service/maintenance/orders?enable=true&reason=new+disk')
    await a.register({ ...ORDERS, Tags: ['v2'] })
    expect(t.stored()).toEqual([`orders:${A} out_of_service`])
    expect(await a.read('agent/health/service/id/orders')).toMatchObject({
      AggregatedStatus: 'maintenance',
      Checks: [{ CheckID: '_service_maintenance:orders', Status: 'critical', Notes: 'new disk' }],
    })
    await a.deregister('orders')
    await a.register(ORDERS)
    await t.pass(2_000)
    expect(t.stored()).toEqual([`orders:${A} up`])
  })

  test('does not end the drain of an operator with the service', async () => {
    await a.register(ORDERS)
    await a.put('agent/service/maintenance/orders?enable=true')
    const ref = { env: 'default', service: 'orders', id: `orders:${A}` }
    t.plane.set(ref, { statusOverride: 'out_of_service' })
    await a.deregister('orders')
    await a.register(ORDERS)
    await t.pass(2_000)
    expect(t.stored()).toEqual([`orders:${A} out_of_service`])
    t.plane.set(ref, { statusOverride: null })
  })

  test('of the node covers its services, apart from their own', async () => {
    await a.register(ORDERS)
    await a.put('agent/maintenance?enable=true')
    await a.register({ ...ORDERS, ID: 'later' })
    await a.put('agent/service/maintenance/orders?enable=true')
    expect(t.stored()).toEqual([`later:${A} out_of_service`, `orders:${A} out_of_service`])
    await a.put('agent/maintenance?enable=false')
    expect(await t.checks()).toEqual(['_service_maintenance:orders critical'])
    await a.put('agent/service/maintenance/orders?enable=false')
    expect(t.stored()).toEqual([`later:${A} up`, `orders:${A} up`])
  })
})

describe('catalog/register', () => {
  const NODE = { Node: 'ext', Address: '10.8.0.1', NodeMeta: { rack: '4' } }
  const Service = { Service: 'orders', Port: 80, Weights: { Passing: 0, Warning: 0 } }
  const Check = { Name: 'c', ServiceID: 'orders', Definition: { Interval: '0s', Header: null } }

  test('keeps the node and the stated status, until they are changed', async () => {
    expect((await a.put('catalog/register', { ...NODE, Service, Check })).text).toBe('true')
    await a.put('catalog/register', {
      Node: 'ext',
      Check: { ...Check, Status: 'passing', Output: 'o' },
    })
    await a.deregister('orders')
    await t.pass(120_000)
    expect(await t.health()).toMatchObject([
      {
        Node: { Node: 'ext', Address: '10.8.0.1', Meta: { rack: '4' } },
        Checks: [{ CheckID: 'c', Status: 'passing', Output: 'o' }],
      },
    ])
    await a.put('catalog/deregister', { Node: 'ext', CheckID: 'c' })
    expect([await t.checks(), t.stored()]).toEqual([[], ['orders:ext up']])
    await a.put('catalog/deregister', { Node: 'ext', ServiceID: 'orders' })
    expect(t.stored()).toEqual([])
  })

  test.each([
    [{ Node: 'ext' }, 'Address'],
    [{ ...NODE, Service: { Service: 'infra.consul-node' } }, 'reserved'],
    [{ ...NODE, Service, Datacenter: 'far' }, 'other data centres'],
    [{ Node: 'ext', Service }, 'Address'],
    [{ ...NODE, Check }, 'no service with its ServiceID'],
  ])('refuses %j', async (body, words) => {
    const text = expect.stringContaining(words) as string
    expect(await a.put('catalog/register', body)).toEqual({
      status: words === 'reserved' ? 403 : 400,
      text,
    })
  })
})

test('a caller neither sees nor changes the services of others, even on its machine', async () => {
  const rule = (prefix: string) => [{ area: 'services', prefix, may: 'write' } as const]
  await using own = await setUpConsulAgent({
    access: accessText({ pay: rule('pay'), shop: rule('shop') }),
  })
  const [pay, shop] = [own.from(A, as('pay').headers), own.from(A, as('shop').headers)]
  await pay.register({ ID: 'x', Name: 'payments', Check: TTL })
  expect([await shop.read('agent/services'), await shop.read('agent/checks')]).toEqual([{}, {}])
  expect((await shop.get('agent/service/x')).status).toBe(404)
  for (const { status, text } of [
    await shop.deregister('x'),
    await shop.put('agent/check/pass/service:x'),
    await shop.put('agent/maintenance?enable=true'),
    await shop.put('catalog/deregister', { Node: A }),
  ]) {
    expect([status, text.includes('payments')]).toEqual([403, false])
  }
  expect([own.stored('payments'), own.stored('shop')]).toEqual([[`x:${A} starting`], []])
})

test.each([
  ['only its own services', 'shop'],
  ['all services', ''],
])('a team that may write %s shares ids with another on its machine', async (_what, prefix) => {
  const rule = (own: string) => [{ area: 'services', prefix: own, may: 'write' } as const]
  await using own = await setUpConsulAgent({
    access: accessText({ pay: rule('pay'), shop: rule(prefix) }),
  })
  const [pay, shop] = [own.from(A, as('pay').headers), own.from(A, as('shop').headers)]
  const Check = { CheckID: 'alive', TTL: '1m' }
  await shop.register({ ID: 'x', Name: 'shop', Check })
  await pay.register({ ID: 'x', Name: 'payments', Check })
  expect((await shop.put('agent/check/pass/alive')).status).toBe(200)
  expect([own.stored('payments'), own.stored('shop')]).toEqual([[`x:${A} starting`], [`x:${A} up`]])
  await shop.deregister('x')
  expect([own.stored('payments'), own.stored('shop')]).toEqual([[`x:${A} starting`], []])
})

test.each(['serfHealth', '_node_maintenance'])(
  'only a caller with the right for all services gives a check the id %s',
  async (CheckID) => {
    const rule = (prefix: string) => [{ area: 'services', prefix, may: 'write' } as const]
    await using own = await setUpConsulAgent({
      access: accessText({ pay: rule('pay'), all: rule('') }),
    })
    const body = {
      Node: 'db',
      Address: A,
      Service: { Service: 'pay' },
      Check: { CheckID, ServiceID: 'pay' },
    }
    const register = async (name: string) =>
      (await own.from(A, as(name).headers).put('catalog/register', body)).status
    expect([await register('pay'), own.stored('pay'), await register('all')]).toEqual([
      400,
      [],
      200,
    ])
  },
)
