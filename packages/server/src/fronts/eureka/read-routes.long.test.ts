import { hostname } from 'node:os'
import { gunzipSync } from 'node:zlib'
import { parseXml } from '@rgrove/parse-xml'
import { seededRandom } from '@rollcall/runtime'
import { describe, expect, test, vi } from 'vitest'
import { accessText, as, setUpApp, type AppHarness } from '../../testing/index.ts'
import { DELTA_MS } from './directory.ts'
import { AS_JSON, Copy, instanceAt, linesOf, listAt, register } from './testing/calls.ts'

const LONG = { ttlMs: 3_600_000 }
const linesAt = async (t: AppHarness, path?: string) => linesOf((await listAt(t, path)).instances)

test('lists instances of other protocols with what Spring needs, and only callable ones', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  t.register({ service: 'Orders' }, { hostname: 'box', addresses: ['https://[fd00::1]:8443/v1'] })
  t.register({ service: 'orders', id: 'b' }, { status: 'starting' })
  t.register({ service: 'orders', id: 'none' }, { addresses: [] })
  t.register({ service: 'orders', id: 'unread' }, { foreign: 'eureka {"ipAddr":"a","port":[]}' })
  t.register({ service: 'orders', env: 'prod' })
  t.register({ service: 'infra.machine' })
  const all = ['ORDERS/a UP', 'ORDERS/b STARTING', 'ORDERS/unread UP']
  for (const path of ['apps', 'v2/apps/', 'vips/ORDERS', 'svips/orders']) {
    expect(await linesAt(t, path)).toEqual(all)
    expect((await listAt(t, path)).hash).toBe('STARTING_1_UP_2_')
  }
  expect(await instanceAt(t, 'instances/a')).toMatchObject({
    hostName: '[fd00::1]',
    ipAddr: 'fd00::1',
    vipAddress: 'Orders',
    port: { $: 8443, '@enabled': 'false' },
    securePort: { $: 8443, '@enabled': 'true' },
  })
  expect((await t.ask('GET /eureka/apps/orders', AS_JSON)).body).toMatchObject({
    application: { name: 'ORDERS', instance: { length: 3 } },
  })
  expect((await t.ask('GET /eureka/apps/INFRA.MACHINE')).status).toBe(404)
})

test('skips a port that an earlier release has accepted', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const { content } = t.register().instance.record
  Object.assign(content, { addresses: ['http://a:99999', 'http://b:81'] })
  expect(await instanceAt(t, 'apps/WEB/a')).toMatchObject({ hostName: 'b', port: { $: 81 } })
})

test('gives each instance of an application its own id', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  for (const place of [{ zone: 'z2' }, { zone: 'z1' }, { service: 'Web' }]) t.register(place)
  expect(await linesAt(t)).toEqual(['WEB/a UP', 'WEB/a@Web@z1 UP', 'WEB/a@web@z2 UP'])
  const copy = new Copy()
  await copy.refresh(t)
  t.plane.cancel(t.ref({ zone: 'z1' }))
  await copy.refresh(t)
  expect(linesOf(copy.instances.values())).toEqual(['WEB/a UP', 'WEB/a@Web@z1 UP'])
  expect(copy.fullFetches).toBe(1)
})

test('offers loopback only to callers on the machine of the node', async () => {
  await using t = await setUpApp({ fronts: ['eureka'], trustedProxies: ['127.0.0.1/32'] })
  t.register({}, { hostname: hostname(), addresses: ['http://127.0.0.1:80'] })
  expect((await listAt(t)).hash).toBe('UP_1_')
  const far = await listAt(t, 'apps/', { 'x-forwarded-for': '198.51.100.7' })
  expect(far).toMatchObject({ hash: '', instances: [] })
})

test('no metadata spoils a list', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const odd = ['', '@class', '@enabled', '$', '1 <a>', 'a:b', 'half\uD800', '😀', 'a_b', 'fine']
  const metadata = Object.fromEntries(odd.map((key) => [key, '"]]><&\u0000\uDC00\r']))
  t.register({}, { metadata })
  await register(t, { app: '<\u0001>', hostName: '\uFFFF', metadata: { overriddenStatus: 'x' } })
  const { text, headers } = await t.ask('GET /eureka/apps')
  expect(headers['content-type']).toBe('application/xml')
  expect(parseXml(text).root?.children).toHaveLength(4)
  expect(text).toContain('<a__b>"]]&gt;&lt;&amp;\uFFFD\uFFFD&#xd;</a__b>')
  expect(text).toContain('<metadata><overriddenStatus>')
  const shown = (await instanceAt(t, 'apps/WEB/a'))['metadata'] as object
  expect(odd.filter((key) => !(key in shown))).toEqual(['', '@class', 'half\uD800'])
})

describe('a delta', () => {
  test('has the changes of three minutes, and a version that follows its content', async () => {
    await using t = await setUpApp({ fronts: ['eureka'] })
    t.register({}, LONG)
    t.run(DELTA_MS)
    expect(await listAt(t, 'apps/delta')).toMatchObject({ hash: 'UP_1_', instances: [] })
    const versions = new Set<string>()
    for (const [gone, id] of ['ab', 'bc']) {
      t.plane.cancel(t.ref({ id: gone ?? '' }))
      t.register({ id: id ?? '' }, { ...LONG, addresses: [`http://${id}:80`] })
      versions.add((await listAt(t, 'apps/delta')).version)
    }
    t.register({ id: 'd' }, LONG)
    t.run(DELTA_MS - 1_000)
    const { instances } = await listAt(t, 'apps/delta')
    expect(instances.map(({ instanceId, actionType }) => `${instanceId} ${actionType}`)).toEqual([
      'a DELETED',
      'c ADDED',
      'd ADDED',
      'b DELETED',
    ])
    expect(versions.size).toBe(2)
    t.run(1_000)
    expect(await listAt(t, 'apps/delta')).toMatchObject({ hash: 'UP_2_', instances: [] })
  })

  test('of a node that no client has asked reveals that an instance has replaced another', async () => {
    await using first = await setUpApp({ fronts: ['eureka'] })
    await using second = await setUpApp({ fronts: ['eureka'] })
    for (const t of [first, second]) t.register({}, LONG)
    const copy = new Copy()
    await copy.refresh(first)
    second.run(DELTA_MS)
    second.plane.cancel(second.ref())
    second.register({ id: 'b' })
    second.run(30_000)
    await copy.refresh(second)
    expect(linesOf(copy.instances.values())).toEqual(['WEB/b UP'])
  })

  test('keeps a client exact that changes between two nodes', async () => {
    await using first = await setUpApp({ fronts: ['eureka'] })
    await using second = await setUpApp({ fronts: ['eureka'] })
    const random = seededRandom(35)
    const pick = <T>(...items: T[]) => items[Math.floor(random() * items.length)] as T
    const copy = new Copy()
    for (const t of [first, second]) await copy.refresh(t)
    for (let step = 0; step < 150; step += 1) {
      const place = { service: pick('web', 'Web', 'pay'), id: pick('a', 'b', 'c') }
      const [action, status] = [pick(0, 1, 2), pick('up' as const, 'down' as const)]
      const waitMs = pick(1_000, 20_000)
      for (const t of [first, second]) {
        if (action === 0 || !t.shown(place)) t.register(place, { ...LONG, status })
        else if (action === 1) t.plane.cancel(t.ref(place))
        else t.plane.set(t.ref(place), { statusOverride: status })
        t.run(waitMs)
      }
      if (step % 3 !== 0) continue
      await copy.refresh(pick(first, second))
      expect(linesOf(copy.instances.values())).toEqual(await linesAt(first))
    }
    expect(copy.fullFetches).toBe(1)
  })
})

test('a change of a long list encodes only its part, plain and compressed', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  for (let app = 0; app < 30; app += 1) t.registerMany(1 + 5 * app, 'i', { service: `app${app}` })
  const read = async (accept: string) => {
    const plain = await t.ask('GET /eureka/apps', { headers: { accept } })
    const packed = await t.ask('GET /eureka/apps', {
      headers: { accept, 'accept-encoding': 'gzip' },
    })
    expect(gunzipSync(packed.bytes).equals(plain.bytes)).toBe(true)
    return plain
  }
  expect(parseXml((await read('*/*')).text).root?.children).toHaveLength(32)
  await read('application/json')
  for (const service of ['app0', 'app20', 'app9']) t.plane.cancel(t.ref({ service, id: 'i0' }))
  using encodings = vi.spyOn(JSON, 'stringify')
  await read('application/json')
  expect(encodings.mock.calls.length).toBeLessThan(1_500)
  const { hash, instances } = await listAt(t)
  expect([hash, new Set(linesOf(instances)).size]).toEqual(['UP_2202_', 2_202])
})

test('a caller sees only what it may read, also in the hash and the version', async () => {
  const access = accessText({
    all: [{ area: 'services', prefix: '', may: 'read' }],
    shop: [{ area: 'services', prefix: 'web', may: 'read' }],
  })
  await using t = await setUpApp({ fronts: ['eureka'], access })
  t.register()
  const paths = ['apps', 'apps/delta', 'apps/WEB', 'apps/PAY', 'vips/pay', 'instances/b']
  const seenBy = (principal: string) =>
    Promise.all(paths.map(async (path) => (await t.ask(`GET /eureka/${path}`, as(principal))).text))
  const before = await seenBy('shop')
  for (const service of ['pay', 'Web']) t.register({ service, id: 'b' })
  expect((await seenBy('all')).filter((text) => !text.includes('>b<'))).toEqual([])
  expect(await seenBy('shop')).toEqual(before)
})

test('an incomplete node makes no client replace its copy', async () => {
  await using t = await setUpApp({ fronts: ['eureka'] })
  const statusOf = async (path: string) => (await t.ask(`GET /eureka/${path}`)).status
  using gap = vi.spyOn(t.plane, 'gapToPeers', 'get').mockReturnValue('starting')
  for (const path of ['apps', 'apps/WEB', 'vips/web']) expect(await statusOf(path)).toBe(503)
  gap.mockReturnValue('isolated')
  expect([await statusOf('apps'), await statusOf('apps/delta'), await statusOf('apps')]).toEqual([
    200, 200, 503,
  ])
  t.run(5_000)
  expect(await statusOf('apps')).toBe(200)
})
