import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MirrorLog } from '../mirror-log.ts'
import { Mirror } from '../mirror.ts'
import { NacosCluster } from '../testing/nacos-cluster.ts'
import { NacosSide } from './nacos-side.ts'

const NEW = { isNew: true, ofService: [] }

function copyAt(port: number) {
  const fields = { ip: '10.0.0.1', port, clusterName: 'east', weight: 1 }
  const metadata = { 'rollcall-mirror': 'to-nacos 1' }
  return { service: 'SHOP@@orders', id: `${port}`, place: '', status: 'healthy', metadata, fields }
}

function setUp(given: {
  v1Status?: number | undefined
  urls?: string[]
  groups?: string[] | undefined
}) {
  const { v1Status, urls = ['http://a', 'http://b'], groups } = given
  const clock = new FakeClock()
  const nacos = Object.assign(new NacosCluster(), { v1Status })
  const said: string[] = []
  const report = new MirrorLog({ out: () => {}, err: (_facts, text) => said.push(text) })
  const side = new NacosSide({
    endpoint: nacos.endpointOf(urls, clock),
    servers: new Map(urls.map((url) => [url, nacos.endpointOf([url], clock)])),
    namespace: 'public',
    groups,
    ttlMs: 9_000,
    wants: () => true,
    isCopy: ({ metadata }) => 'rollcall-mirror' in metadata,
    clock,
    report,
  })
  const round = async () => {
    await side.read()
    await clock.advance(3_000)
  }
  const ports = () => [nacos.a, nacos.b].map(({ hosts }) => [...hosts.keys()].join())
  return { nacos, side, clock, report, said, round, ports }
}

test.each([
  { v1Status: undefined },
  { urls: ['http://a'] },
  { groups: ['SHOP'] },
  { v1Status: 403 },
  { v1Status: 404 },
  { v1Status: 410, groups: ['SHOP'] },
  { v1Status: 501, groups: ['SHOP'] },
])('all servers get and lose each copy with %j', async (given) => {
  const { side, round, ports } = setUp(given)
  const copies = [80, 81].map(copyAt)
  await round()

  for (const copy of copies) await side.put(copy, NEW)
  expect(ports()).toEqual(['80,81', '80,81'])
  expect((await side.read()).writable).toHaveLength(2)
  expect(await side.renew(copyAt(81))).toBe(true)

  for (const copy of copies) await side.remove(copy, NEW)
  expect(ports()).toEqual(['', ''])
  expect(await side.renew(copyAt(81))).toBe(false)
})

test('follows an upgrade that removes v1, and stops asking for it', async () => {
  const { nacos, side, said, round, ports } = setUp({ groups: ['SHOP'] })
  await round()
  nacos.v1Status = 501
  await round()
  await side.put(copyAt(80), NEW)
  nacos.a.asked.length = 0

  await round()
  await side.put(copyAt(81), NEW)

  expect(ports()).toEqual(['80,81', '80,81'])
  expect(nacos.a.asked).toEqual(['GET /v3/admin/ns/service/list', 'POST /v3/client/ns/instance'])
  expect(said).toContainEqual(expect.stringContaining('the command names all of them'))
})

test('without v1, --group omits the other groups, and says that it needs a user', async () => {
  const { nacos, side } = setUp({ v1Status: 501, groups: ['PAY'], urls: ['http://a'] })
  nacos.a.hosts.set(80, { ip: '10.0.0.1', port: 80 })
  expect((await side.read()).entries).toEqual([])

  nacos.a.interfere = ({ path }) => (path.startsWith('/v3/admin') ? 403 : undefined)
  await expect(side.read()).rejects.toThrow('even --group needs a user')
})

test('a refused token does not end the use of v1', async () => {
  const { nacos, side, round, ports } = setUp({ urls: ['http://a'] })
  await round()
  nacos.a.interfere = () => 403
  await expect(side.put(copyAt(81), NEW)).rejects.toThrow('403')
  nacos.a.interfere = () => undefined

  await side.put(copyAt(81), NEW)

  expect(ports()).toEqual(['81', '81'])
})

test('a server that was down gets the copy with the next heartbeat', async () => {
  const { nacos, side, said, round, ports } = setUp({ v1Status: 501 })
  await round()
  nacos.b.interfere = () => 503
  await side.put(copyAt(81), NEW)
  expect(ports()).toEqual(['81', ''])
  expect(said).toContainEqual(expect.stringMatching(/^Cannot check .*b answered 503/))

  nacos.b.interfere = () => undefined

  expect(await side.renew(copyAt(81))).toBe(true)
  expect(ports()).toEqual(['81', '81'])
})

test('a write fails if a running server has missed it, or if all servers are down', async () => {
  const { nacos, side, round } = setUp({ v1Status: 501 })
  await round()
  await side.put(copyAt(81), NEW)

  nacos.b.interfere = ({ method }) => (method === 'DELETE' ? 503 : undefined)
  await expect(side.remove(copyAt(81), NEW)).rejects.toThrow('http://b answered 503')

  for (const server of [nacos.a, nacos.b]) server.interfere = () => 503
  await expect(side.renew(copyAt(81))).rejects.toMatchObject({ code: 'unavailable' })
})

test('a server that hangs delays neither readings nor later writes', async () => {
  const { nacos, side, round, ports } = setUp({ v1Status: 501 })
  nacos.b.interfere = () => 'hang'
  for (let count = 0; count < 4; count += 1) await round()

  await side.put(copyAt(81), NEW)
  expect(nacos.b.asked).toEqual(['GET /v3/admin/ns/service/list'])

  nacos.b.interfere = () => undefined
  await round()
  await side.renew(copyAt(81))
  expect(ports()).toEqual(['81', '81'])
})

test.each([{}, { groups: ['SHOP'] }])(
  'rounds fail while a server lacks a copy: %j',
  async (given) => {
    const { nacos, side, clock, report } = setUp(given)
    nacos.isSplit = true
    nacos.a.hosts.set(90, { ip: '10.0.0.9', port: 90 })
    const entries = [{ ...copyAt(81), id: '10.0.0.1:81', place: 'SHOP@@orders', metadata: {} }]
    const read = () => Promise.resolve({ entries, writable: [], ended: [], hides: () => false })
    const sides = { source: { name: 'Rollcall', side: { read } }, target: { name: 'Nacos', side } }
    const ways = [{ ...sides, wants: () => true, isToRollcall: false }]
    const mirror = new Mirror({ ways, name: 'nacos', renewMs: 3_000, keepMs: 0, clock, report })
    const stop = new AbortController()
    const running = mirror.run({ intervalMs: 3_000, signal: stop.signal })

    await clock.advance(0)
    await clock.advance(30_000)
    expect(report.problem).toContain(
      'http://b lacks 1 of them, such as 10.0.0.1:81 of "SHOP@@orders".',
    )

    nacos.b.hosts.set(81, nacos.a.hosts.get(81) ?? {})
    await clock.advance(9_000)
    expect(report.problem).toBeUndefined()
    stop.abort()
    await clock.advance(3_000)
    await running
  },
)

test.each([
  [500, {}],
  [404, { groups: ['SHOP'] }],
])('a v1 write that gets %d is not repeated with v3: %j', async (status, given) => {
  const { nacos, side, round, ports } = setUp(given)
  await round()
  nacos.v1Status = status

  await expect(side.put(copyAt(81), NEW)).rejects.toThrow(`answered ${status}`)

  expect(ports()).toEqual(['', ''])
})
