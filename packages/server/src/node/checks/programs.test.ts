import { expect, test } from 'vitest'
import { GONE_AFTER_MS } from '../../consul/liveness.ts'
import { setUpDns } from '../../fronts/dns/testing/set-up.ts'
import { register } from '../../fronts/eureka/testing/calls.ts'
import { withLimits } from '../../testing/security/access.ts'
import { setUpConsulAgent } from '../../testing/protocols/consul-agent-harness.ts'
import { accessText, as, setUpApp, type AppHarness } from '../../testing/index.ts'
import { findInPrograms } from './programs.ts'

const ACCESS = accessText({ shop: [{ area: 'services', prefix: 'orders', may: 'write' }] })

const find = (t: AppHarness) => findInPrograms({ ...t, instances: t.plane, limits: t.ofPrincipals })

test('finds an omitted alias, unless it is the default of the client', async () => {
  await using t = await setUpApp({ fronts: ['eureka'], access: ACCESS })
  const post = (more: object) => register(t, { ...more }, as('shop').headers)
  await post({ vipAddress: 'web-1:8080' })
  await post({ instanceId: 'b', vipAddress: 'orders-v2' })
  expect((await t.ask('GET /eureka/apps/ORDERS/a', as('shop'))).status).toBe(200)
  expect(await find(t)).toEqual({})
  for (const instanceId of ['a', 'b']) await post({ instanceId, vipAddress: 'shop' })
  expect(await find(t)).toEqual({
    aliases: [expect.stringContaining('"orders" under its vipAddress "shop"')],
  })

  await post({ instanceId: 'a', vipAddress: 'orders' })
  expect(await find(t)).toHaveProperty('aliases')
  await t.ask('DELETE /eureka/apps/ORDERS/b', as('shop'))
  expect(await find(t)).toEqual({})
})

test('finds a principal that has nearly used its share', async () => {
  const access = withLimits(ACCESS, { shop: { instances: 100 } })
  await using t = await setUpApp({ access, limits: { instancesMax: 25 } })
  for (let at = 0; at < 17; at += 1) t.register({ service: 'orders', id: `i${at}` })
  expect(await find(t)).toEqual({})
  t.register({ service: 'orders', id: 'last' })
  expect(await find(t)).toEqual({
    shares: [expect.stringContaining('"shop" uses 18 of its share of 20 instances')],
  })
})

test.for(['A', 'AAAA'] as const)(
  'finds a name whose %s records omit an instance with a host name',
  async (type) => {
    await using dns = await setUpDns()
    for (const id of ['10.0.0.1', 'db.example.org'])
      dns.app.register({ service: 'db', id }, { addresses: [`tcp://${id}:5432`] })
    for (const other of ['SRV', 'TXT'] as const) dns.look('db.service.rollcall', other)
    expect(await find(dns.app)).toEqual({})
    expect(dns.look('DB.service.rollcall', type)).toBe(type === 'A' ? '10.0.0.1' : 'NODATA')
    expect(await find(dns.app)).toEqual({
      dns: [expect.stringContaining('"db.service.rollcall" omit the instances with a host name')],
    })
  },
)

test('finds no host name that is answered, unusable, distant or beside an IP address', async () => {
  await using dns = await setUpDns()
  const [named, numbered] = ['tcp://ns.rollcall:1', 'tcp://10.0.0.1:1']
  dns.app.register({ service: 'named' }, { addresses: [named] })
  for (const service of ['down', 'far', 'both'])
    dns.app.register({ service, id: 'a' }, { addresses: [numbered] })
  dns.app.register({ service: 'down', id: 'b' }, { addresses: [named], status: 'down' })
  dns.app.register({ service: 'far', id: 'b', zone: 'z2' }, { addresses: [named] })
  dns.app.register({ service: 'both', id: 'b' }, { addresses: [named, numbered] })
  expect(dns.look('named.service.rollcall')).toBe('10.9.9.9')
  for (const service of ['down', 'far', 'both'])
    expect(dns.look(`${service}.service.rollcall`)).toBe('10.0.0.1')
  expect(await find(dns.app)).toEqual({})
})

test('finds the names whose DNS answers are cut, and counts those that it does not name', async () => {
  await using dns = await setUpDns({ answersMax: 2 })
  const add = (service: string, count: number) => {
    for (let at = 1; at <= count; at += 1)
      dns.app.register({ service, id: `i${at}` }, { addresses: [`http://10.0.0.${at}:80`] })
  }
  add('small', 2)
  add('web', 3)
  dns.look('small.service.rollcall')
  expect(await find(dns.app)).toEqual({})
  dns.look('WEB.service.rollcall', 'SRV')
  expect(await find(dns.app)).toEqual({
    dns: [expect.stringContaining('"web.service.rollcall" have only some of its 3 records')],
  })
  for (const service of 'abcdefg') {
    add(service, 3)
    dns.look(`${service}.service.rollcall`)
  }
  expect((await find(dns.app)).dns?.slice(5)).toEqual(['The check "dns" finds 3 more such cases.'])
})

test("finds a node of Consul that runs on without Rollcall's agent, but not one that has failed", async () => {
  await using t = await setUpConsulAgent()
  const agent = t.from('10.1.0.1')
  await agent.register({ Name: 'orders', Port: 80, Check: { TTL: '10m', Status: 'passing' } })
  const ref = { env: 'default', service: 'infra.machine', id: 'web-1' }
  t.register(ref, { addresses: [], tags: ['agent'], metadata: { addresses: '10.1.0.1' } })
  await t.pass(4_000)
  expect(await find(t)).toEqual({})
  t.plane.cancel(ref)
  await t.pass(GONE_AFTER_MS + 4_000)
  expect(await find(t)).toEqual({
    consul: [expect.stringContaining('run "rollcall cancel infra.consul-node 10.1.0.1"')],
  })
  await agent.put('agent/check/fail/service:orders')
  expect(await find(t)).toEqual({})
  await agent.put('agent/check/pass/service:orders')
  await t.api('DELETE /services/infra.consul-node/instances/10.1.0.1')
  await t.pass(4_000)
  expect([await find(t), t.stored()]).toEqual([{}, ['orders:10.1.0.1 up']])
})

test.each([
  'GET /api/v1/agent/resource?ns=pool.root&type=collect',
  'GET /api/v1/event/resource/search?ns=pool.root&type=collect&v=cpu',
])('finds an incomplete collect once a service has missed it in %s', async (line) => {
  await using t = await setUpApp({ fronts: ['lodastack'] })
  await t.api('POST /resources/collect?ns=pool', { body: { properties: { name: 'cpu' } } })
  expect((await t.ask('GET /api/v1/resource?ns=pool.root&type=collect')).text).toContain('"cpu"')
  expect(await find(t)).toEqual({})
  await t.ask(line)
  expect(await find(t)).toEqual({
    lodastack: [
      expect.stringContaining('collect "cpu" of the namespace "pool", since measurement_type is'),
    ],
  })
})
