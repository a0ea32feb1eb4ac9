import { expect, test } from 'vitest'
import { linkSites, type Site } from '../testing/instances/linked-sites.ts'
import { setUpNacosGrpc } from '../testing/protocols/nacos-harness.ts'

const BOTH = ['east', 'west'] as const
const OWN_FIRST = { sites: 'own-first' } as const
const [E1, E2, W1, W2] = ['198.51.100.11', '198.51.100.12', '198.51.100.21', '198.51.100.22']
const DOWN = { status: 'down' } as const
const PRIMARY = { tags: ['primary'] }
const JSON_WANTED = { headers: { accept: 'application/json' } }
const MIRROR = { headers: { accept: 'application/json', via: '1.1 rollcall-mirror' } }
const HEALTH = 'GET /v1/health/service/db'

function ipsIn(text: string): string[] {
  return [...new Set(text.match(/198\.51\.100\.\d+/g))].toSorted()
}

async function ipsAt(site: Site, ...call: Parameters<Site['ask']>): Promise<string[]> {
  return ipsIn((await site.ask(...call)).text)
}

/** Expects these instances of `db` from each way to read it. */
async function expectOffered(site: Site, ips: readonly string[]): Promise<void> {
  const article = { body: { env: 'default', appid: 'db', status: 3 } }
  const found = {
    health: await ipsAt(site, HEALTH),
    dc1: await ipsAt(site, `${HEALTH}?dc=dc1`),
    catalog: await ipsAt(site, 'GET /v1/catalog/service/db'),
    a: ipsIn(site.dns.look('db.service.rollcall')),
    apps: await ipsAt(site, 'GET /eureka/apps', JSON_WANTED),
    vip: await ipsAt(site, 'GET /eureka/vips/db', JSON_WANTED),
    nacos: await ipsAt(site, 'GET /nacos/v1/ns/instance/list?serviceName=db'),
    fetch: await ipsAt(site, 'POST /api/fetch', article),
    fetchall: await ipsAt(site, 'POST /api/fetchall', article),
  }
  expect(found).toEqual(Object.fromEntries(Object.keys(found).map((way) => [way, ips])))
}

async function labelsAt(site: Site, line: string): Promise<string[]> {
  const { text } = await site.ask(line)
  return Array.from(text.matchAll(/"Datacenter":"(\w+)"/g), ([, name = '']) => name)
}

test('by default, every protocol gets all sites', async () => {
  await using t = await linkSites(BOTH)
  t.east.put(E1)
  t.west.put(W1)
  await expectOffered(t.east, [E1, W1])
  expect(await labelsAt(t.east, HEALTH)).toEqual(['dc1', 'dc1'])
  expect(await labelsAt(t.east, 'GET /v1/agent/self')).toEqual(['dc1'])
})

test('every protocol gets the own site, another while that has no usable instance, and the own again', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1, {}, { zone: 'eu-west-1a' })
  t.west.put(W1, {}, { zone: 'east' })
  t.west.put(W2)
  await expectOffered(t.east, [E1])
  await expectOffered(t.west, [W1, W2])
  t.east.put(E1, DOWN)
  await expectOffered(t.east, [W1, W2])
  t.east.put(E1)
  await expectOffered(t.east, [E1])
  t.east.remove(E1)
  await expectOffered(t.east, [W1, W2])
  expect(await ipsAt(t.west, 'GET /registry/v1/services/db')).toEqual([W1, W2])
  t.east.put(E2)
  expect(await ipsAt(t.west, 'GET /registry/v1/services/db')).toEqual([E2, W1, W2])
})

test('a service that forbids the fall-back gets no other site, also without an instance here', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.west.put(W1)
  await expectOffered(t.east, [W1])
  t.west.put(W2, { tags: ['rollcall-no-fallback'] })
  await expectOffered(t.east, [])
  expect(await ipsAt(t.east, `${HEALTH}?dc=west`)).toEqual([W1, W2])
  t.west.remove(W2)
  await expectOffered(t.east, [W1])
})

test('a tag selects within the chosen site, so a site without a primary gets none', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1, { ...PRIMARY, ...DOWN })
  t.east.put(E2)
  t.west.put(W1, PRIMARY)
  expect(t.east.dns.look('primary.db.service.rollcall')).toBe('NXDOMAIN')
  expect(await ipsAt(t.east, `${HEALTH}?tag=primary&passing`)).toEqual([])
  t.east.remove(E2)
  expect(t.east.dns.look('primary.db.service.rollcall')).toBe(W1)
  expect(t.east.dns.look('db.service.rollcall', 'SRV')).toBe('1 256 5432 c6336415.addr.rollcall')
  expect(await ipsAt(t.east, `${HEALTH}?tag=primary&passing`)).toEqual([W1])
})

test.each(['all', 'own-first'] as const)(
  'a data centre is one site, with the policy %s',
  async (sites) => {
    await using t = await linkSites(BOTH, { sites })
    t.east.put(E1, PRIMARY, { zone: 'eu-west-1a' })
    t.west.put(W1, PRIMARY, { zone: 'east' })
    for (const [dc, ip] of Object.entries({ east: E1, west: W1 })) {
      for (const path of ['health/service/db', 'catalog/service/db', 'catalog/nodes']) {
        const line = `GET /v1/${path}?dc=${dc}`
        expect([await ipsAt(t.east, line), await labelsAt(t.east, line)]).toEqual([[ip], [dc]])
      }
      expect(await ipsAt(t.east, `GET /v1/health/state/any?dc=${dc}`)).toEqual([ip])
      expect(t.east.dns.look(`primary.db.service.${dc}.rollcall`)).toBe(ip)
      expect(t.east.dns.look(`db.service.${dc}.dc.rollcall`)).toBe(ip)
      expect(t.east.dns.look(`${dc}.rollcall`)).toBe('NODATA')
    }
    expect(t.east.dns.look('db.service.east.zone.rollcall')).toBe(W1)
    expect(t.west.dns.look('db.service.eu-west-1a.rollcall')).toBe(E1)
    expect((await t.east.ask('GET /v1/catalog/node/east?dc=west')).text).toBe('null')
    expect(await labelsAt(t.east, 'GET /v1/catalog/node/east?dc=east')).toEqual(['east'])
    t.east.remove(E1)
    expect(await ipsAt(t.east, `${HEALTH}?dc=east`)).toEqual([])
    expect(t.east.dns.look('db.service.east.rollcall')).toBe('NXDOMAIN')
  },
)

test.each([
  { sites: 'all', names: ['dc1'] },
  { sites: 'own-first', names: ['west', 'east'] },
  { sites: 'own', names: ['west', 'east'] },
] as const)(
  'with the policy $sites, the data centres are $names, and the agent is in the first',
  async ({ sites, names }) => {
    await using t = await linkSites(BOTH, { sites })
    t.west.put(W1)
    const [own] = names
    expect((await t.west.ask('GET /v1/catalog/datacenters')).body).toEqual(names)
    for (const line of ['GET /v1/agent/self', HEALTH, `${HEALTH}?dc=${own}`]) {
      expect(await labelsAt(t.west, line)).toEqual([own])
    }
    expect(t.west.dns.look(`db.service.${own}.rollcall`)).toBe(W1)
    for (const dc of [own, 'dc1', 'west']) {
      expect((await t.west.ask(`PUT /v1/kv/a?dc=${dc}`, { body: dc })).text).toBe('true')
      expect((await t.west.ask(`GET /v1/kv/a?raw&dc=${dc}`)).text).toBe(dc)
      for (const path of ['status/leader', 'session/list', 'catalog/services']) {
        expect((await t.west.ask(`GET /v1/${path}?dc=${dc}`)).status).toBe(200)
      }
    }
  },
)

test.each([
  { sites: 'all', status: 200, answer: E1 },
  { sites: 'own-first', status: 400, answer: 'NXDOMAIN' },
] as const)(
  'with the policy $sites and a linked zone dc1, DNS and HTTP agree whether dc1 has the own catalog',
  async ({ sites, status, answer }) => {
    await using t = await linkSites(['dc1', 'dc2'], { sites })
    const body = { Node: 'web-1', Address: E1 }
    expect((await t.dc2.ask('PUT /v1/catalog/register', { body })).status).toBe(200)
    expect((await t.dc2.ask('GET /v1/session/list?dc=dc1')).status).toBe(status)
    expect(t.dc2.dns.look('web-1.node.dc2.rollcall')).toBe(E1)
    expect(t.dc2.dns.look('web-1.node.dc1.rollcall')).toBe(answer)
  },
)

test('keys, sessions and writes refuse another data centre, and a list an unknown or omitted one', async () => {
  await using t = await linkSites(BOTH, { zoneServices: ['west='] })
  t.west.put(W1)
  const body = { Node: 'n', Address: E1, Name: 'db' }
  for (const line of [
    'GET /v1/kv/a',
    'PUT /v1/kv/a',
    'DELETE /v1/kv/a',
    'PUT /v1/txn',
    'PUT /v1/session/create',
    'GET /v1/session/list',
    'PUT /v1/catalog/register',
    'PUT /v1/agent/service/register',
    'GET /v1/status/leader',
  ]) {
    const { status, text } = await t.east.ask(
      `${line}?dc=west`,
      line.startsWith('PUT') ? { body } : {},
    )
    expect([line, status, text]).toEqual([
      line,
      400,
      expect.stringContaining('"west" has its own keys'),
    ])
  }
  const named = await t.east.ask('PUT /v1/catalog/register', {
    body: { ...body, Datacenter: 'west' },
  })
  expect(named.status).toBe(400)
  expect((await t.east.ask('PUT /v1/kv/a?dc=east', { body: 'x' })).text).toBe('true')
  expect((await t.east.ask(`${HEALTH}?dc=north`)).text).toContain('one of /v1/catalog/datacenters')
  expect((await t.east.ask(`${HEALTH}?dc=west`)).text).toContain(
    'is in site "west" (http://west.test:7400)',
  )
  expect((await t.east.ask(`${HEALTH}?dc=east`)).text).toBe('[]')
})

test('with the option, a site that is named dc1 is that data centre', async () => {
  await using t = await linkSites(['dc1', 'dc2'], OWN_FIRST)
  t.dc1.put(E1)
  t.dc2.put(W1)
  expect(await labelsAt(t.dc2, 'GET /v1/agent/self')).toEqual(['dc2'])
  expect(await labelsAt(t.dc2, HEALTH)).toEqual(['dc2'])
  expect(await ipsAt(t.dc2, `${HEALTH}?dc=dc1`)).toEqual([E1])
  expect(t.dc2.dns.look('db.service.dc1.rollcall')).toBe(E1)
  expect((await t.dc2.ask('GET /v1/kv/a?dc=dc1')).status).toBe(400)
})

test('a node without links is dc1, and its zone names all its instances', async () => {
  await using t = await linkSites(['east'], OWN_FIRST)
  t.east.put(E1, {}, { zone: 'eu-west-1a' })
  expect((await t.east.ask('GET /v1/catalog/datacenters')).body).toEqual(['dc1'])
  expect(await labelsAt(t.east, `${HEALTH}?dc=east`)).toEqual(['dc1'])
  expect(t.east.dns.look('db.service.east.rollcall')).toBe(E1)
})

test('a blocking query wakes when the choice flips either way, and not for another site', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1)
  t.west.put(W1)
  const line = `${HEALTH}?passing`
  const after = async (change: () => void): Promise<string[]> => {
    const { headers } = await t.east.ask(line)
    const waiting = t.east.ask(`${line}&index=${headers['x-consul-index']}`)
    await t.east.untilWaiting(1)
    change()
    return ipsIn((await t.east.withTurns(waiting)).text)
  }
  expect(await after(() => t.east.put(E1, DOWN))).toEqual([W1])
  expect(await labelsAt(t.east, line)).toEqual(['west'])
  expect(await after(() => t.east.put(E1))).toEqual([E1])
  const { headers } = await t.east.ask(line)
  t.west.put(W2)
  expect((await t.east.ask(line)).headers['x-consul-index']).toBe(headers['x-consul-index'])
})

test("Eureka's delta and hash follow a fall-back and its end", async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1)
  t.west.put(W1)
  t.west.put(W2)
  const delta = async (): Promise<string[]> => {
    const { text } = await t.east.ask('GET /eureka/apps/delta', JSON_WANTED)
    const rows = text.matchAll(/"ipAddr":"([\d.]+)".*?"actionType":"(\w+)"/g)
    const changes = Array.from(rows, ([, ip, action]) => (action === 'DELETED' ? '-' : '+') + ip)
    return [/"apps__hashcode":"(\w*)"/.exec(text)?.[1] ?? '', ...changes]
  }
  expect(await delta()).toEqual(['UP_1_', `+${E1}`])
  t.east.put(E1, DOWN)
  expect(await delta()).toEqual(['UP_2_', `+${W1}`, `+${W2}`, `-${E1}`])
  t.east.put(E1)
  expect(await delta()).toEqual(['UP_1_', `+${E1}`, `-${W1}`, `-${W2}`])
})

test('a subscriber of Nacos gets a push when the choice flips either way', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1)
  t.west.put(W1)
  await using grpc = await setUpNacosGrpc(t.east)
  const client = await grpc.connect()
  const asked = { serviceName: 'db', groupName: 'DEFAULT_GROUP', subscribe: true }
  expect(ipsIn(JSON.stringify(await client.ask('SubscribeServiceRequest', asked)))).toEqual([E1])
  const pushed = (ip: string) =>
    t.east.withTurns(
      client.nextPush('NotifySubscriberRequest', (body) => JSON.stringify(body).includes(ip)),
    )
  t.east.put(E1, DOWN)
  expect(ipsIn(JSON.stringify((await pushed(W1)).body))).toEqual([W1])
  t.east.put(E2)
  expect(ipsIn(JSON.stringify((await pushed(E2)).body))).toEqual([E1, E2])
})

test('the mirror, alerts and a read by id still see the own site during a fall-back', async () => {
  await using t = await linkSites(BOTH, OWN_FIRST)
  t.east.put(E1)
  t.west.put(W1)
  const seen = async (): Promise<string[][]> => [
    await ipsAt(t.east, HEALTH, MIRROR),
    await ipsAt(t.east, 'GET /eureka/apps', MIRROR),
    await ipsAt(t.east, 'GET /nacos/v3/admin/ns/service/list?withInstances=true'),
    await ipsAt(t.east, 'GET /nacos/v3/admin/ns/instance/list?serviceName=db'),
    await ipsAt(t.east, 'GET /v1/health/state/any'),
  ]
  expect(await seen()).toEqual([[E1], [E1], [E1], [E1], [E1]])
  t.east.put(E1, DOWN)
  await expectOffered(t.east, [W1])
  expect(await seen()).toEqual(Array.from({ length: 5 }, () => [E1, W1]))
  expect(await ipsAt(t.east, `GET /eureka/apps/DB/${E1}`, JSON_WANTED)).toEqual([E1])
})
