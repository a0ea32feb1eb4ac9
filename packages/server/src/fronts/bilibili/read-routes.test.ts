import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { setUpApp, setUpPlane, type AppHarness } from '../../testing/index.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { A, bodyOf, callsOf, type Params } from './testing/calls.ts'

const NOT_FOUND = '{"code":-404,"message":"-404","ttl":1}'
const UP: Params = { env: 'e', appid: 'a', status: '1' }

async function setUp() {
  const t = await setUpApp({ fronts: ['bilibili'] })
  const calls = callsOf(t)
  return {
    t,
    ...calls,
    register: (params: Params = {}) => calls.post('register', { ...A, ...params }),
    [Symbol.asyncDispose]: () => t[Symbol.asyncDispose](),
  }
}

const unchanged = setUpOnce(setUp)

interface App {
  readonly instances: Readonly<Record<string, readonly { hostname: string }[]>>
  readonly latest_timestamp: bigint
}

function hostsOf({ instances }: App) {
  return Object.fromEntries(
    Object.entries(instances).map(([zone, all]) => [zone, all.map(({ hostname }) => hostname)]),
  )
}

describe('fetch', () => {
  async function setUpZones() {
    const s = await setUp()
    await s.register({ hostname: 'up' })
    await s.register({ hostname: 'waits', status: '2' })
    await s.register({ hostname: 'far', zone: 'y', status: '2' })
    await s.register({ hostname: 'other', env: 'other' })
    const fetch = async (params: Params) => bodyOf(await s.get('fetch', { ...UP, ...params }))
    return { ...s, fetch }
  }

  const unchangedZones = setUpOnce(setUpZones)

  test.each<[string, Params, object]>([
    ['up', { status: '1' }, { z: ['up'], y: [] }],
    ['waiting', { status: '2' }, { z: ['waits'], y: ['far'] }],
    ['both', { status: '3' }, { z: ['up', 'waits'], y: ['far'] }],
    ['unknown bits', { status: '4' }, { z: [], y: [] }],
    ['one zone', { status: '3', zone: 'y' }, { y: ['far'] }],
    ['another env', { env: 'other' }, { z: ['other'] }],
  ])('filters by status and zone: %s', async (_what, params, hosts) => {
    const s = await unchangedZones()
    const { code, message, ttl, data } = await s.fetch(params)
    expect([code, message, ttl, hostsOf(data)]).toEqual([0, '0', 1, hosts])
  })

  test.each<[string, Params]>([
    ['an unknown app', { appid: 'b' }],
    ['an unknown zone', { zone: 'x' }],
    ['an unknown env', { env: 'x' }],
  ])('returns -404 for %s', async (_what, params) => {
    const s = await unchangedZones()
    const answer = await s.get('fetch', { ...UP, ...params })
    expect([answer.status, answer.text]).toEqual([200, NOT_FOUND])
  })

  test.each<[string, Params]>([
    ['a missing status', { status: '' }],
    ['a status of 0', { status: '0' }],
    ['a missing env', { env: '' }],
    ['a missing appid', { appid: '' }],
  ])('returns -400 for %s', async (_what, params) => {
    const s = await unchangedZones()
    expect((await s.fetch(params)).code).toBe(-400)
  })

  test('returns -404 after the last instance has ended', async () => {
    await using s = await setUp()
    await s.register()
    await s.post('cancel', A)
    expect((await s.get('fetch', UP)).text).toBe(NOT_FOUND)
  })

  test('applies the status override, and shows every status except up as 2', async () => {
    await using s = await setUp()
    await s.register()
    for (const status of ['starting', 'out_of_service', 'down'] as const) {
      s.t.plane.set({ env: 'e', service: 'a', id: 'h' }, { statusOverride: status })
      const { data } = bodyOf(await s.get('fetch', { ...UP, status: '3' }))
      expect(data).toMatchObject({ instances: { z: [{ hostname: 'h', status: 2 }] } })
    }
  })

  test('encodes once per change, so renewals appear with the next change', async () => {
    await using s = await setUp()
    await s.register()
    const renewed = async () => /"renew_timestamp":(\d+)/.exec((await s.get('fetch', UP)).text)?.[1]
    expect(await renewed()).toBe('1700000000000000000')
    s.t.run(10_000)
    await s.post('renew', A)
    expect(await renewed()).toBe('1700000000000000000')
    await s.register({ hostname: 'i' })
    expect(await renewed()).toBe('1700000010000000000')
  })

  test('returns one list and the zones with flat', async () => {
    await using s = await setUpZones()
    const { data } = await s.fetch({ status: '3', flat: '1' })
    const flat: { instances: { hostname: string }[]; zone_instances: App['instances'] } = data
    expect(flat.instances.map(({ hostname }) => hostname)).toEqual(['up', 'waits', 'far'])
    const byZone = hostsOf({ instances: flat.zone_instances, latest_timestamp: 0n })
    expect(byZone).toEqual({ z: ['up', 'waits'], y: ['far'] })
  })

  test('compresses large answers', async () => {
    await using s = await setUp()
    s.t.registerMany(20, 'i', { env: 'e', service: 'a', zone: 'z' })
    const url = 'GET /discovery/fetch?env=e&appid=a&status=1'
    const plain = await s.t.ask(url)
    const packed = await s.t.ask(url, { headers: { 'accept-encoding': 'gzip' } })
    expect(packed.headers).toMatchObject({
      'content-encoding': 'gzip',
      vary: 'user-agent, accept-encoding, origin',
    })
    expect(gunzipSync(packed.bytes).toString()).toBe(plain.text)
  })
})

test('fetchs omits missing apps', async () => {
  await using s = await setUp()
  await s.register()
  await s.register({ appid: 'b' })
  const some = bodyOf(await s.get('fetchs', { ...UP, appid: ['a', 'x,b'] }))
  expect(Object.keys(some.data)).toEqual(['a', 'b'])
  const none = await s.get('fetchs', { ...UP, appid: 'x' })
  expect(none.text).toBe('{"code":0,"message":"0","ttl":1,"data":{}}')
})

describe('fetch/all', () => {
  test('returns every instance, with all envs of an app in one list', async () => {
    await using s = await setUp()
    await s.register()
    await s.register({ env: 'other', zone: 'y' })
    await s.register({ appid: 'b', hostname: 'i', status: '2' })
    const answer = await s.get('fetch/all')
    const { code, ttl, data } = bodyOf(answer)
    expect([code, ttl]).toEqual([0, 1])
    const apps = data as Record<string, { env: string; zone: string; hostname: string }[]>
    expect(
      Object.fromEntries(
        Object.entries(apps).map(([app, all]) => [
          app,
          all.map(({ env, zone, hostname }) => `${env}/${zone}/${hostname}`),
        ]),
      ),
    ).toEqual({ a: ['e/z/h', 'other/y/h'], b: ['e/z/i'] })
    expect(answer.headers['kratos-status-code']).toBe('0')
  })

  test('of an empty registry is an empty object', async () => {
    await using s = await setUp()
    expect((await s.get('fetch/all')).text).toBe('{"code":0,"message":"0","ttl":1,"data":{}}')
  })
})

/** Merges the instance that another node of the zone has registered for itself. */
function joinAs(node: string, { plane: { core } }: AppHarness): void {
  const other = setUpPlane({ node })
  other.plane.registerSelf({ addresses: [`http://${node}:7070`] })
  const place = { service: 'infra.discovery', id: node }
  const record = other.record(place)
  if (!record) throw new Error('A node that registered itself has a record.')
  const key = { ...other.ref(place), zone: 'z1' }
  core.setRecord(core.table.take(key, core.feed.revision), record)
}

describe('the registry itself', () => {
  async function setUpSelf() {
    const s = await setUp()
    s.t.plane.registerSelf({ addresses: ['http://10.0.0.1:7070'] })
    return s
  }

  const unchangedSelf = setUpOnce(setUpSelf)

  test.each(['e', 'prod', 'default'])(
    'is found in env %s, which clients need to start',
    async (env) => {
      const s = await unchangedSelf()
      const query = { env, hostname: 'c', appid: 'infra.discovery', latest_timestamp: '0' }
      const { data, error } = bodyOf(await s.get('polls', query))
      expect(data).toMatchObject({
        'infra.discovery': {
          instances: { z1: [{ env, zone: 'z1', hostname: 'n1', addrs: ['http://10.0.0.1:7070'] }] },
          latest_timestamp: 1_700_000_000_000_000_000n,
        },
      })
      expect(error).toEqual({ '-404': null })
    },
  )

  test('is found in every zone', async () => {
    await using s = await setUpSelf()
    for (const zone of ['z1', 'sh001']) {
      const query = { env: 'e', zone, appid: 'infra.discovery', status: '1' }
      const { data } = bodyOf(await s.get('fetch', query))
      expect(data).toMatchObject({ instances: { [zone]: [{ zone, env: 'e', hostname: 'n1' }] } })
    }
  })

  test('ends polls in any env when its nodes change', async () => {
    await using s = await setUpSelf()
    const since = '1700000000000000000'
    const query = { env: 'e', hostname: 'c', appid: 'infra.discovery', latest_timestamp: since }
    const waiting = s.get('polls', query)
    await s.t.untilWaiting(1)
    s.t.plane.registerSelf({ addresses: ['http://10.0.0.2:7070'] })
    await s.t.clock.advance(0)
    expect((await waiting).text).toContain('http://10.0.0.2:7070')
  })

  test('lists every node of its zone, with unreachable ones as lost', async () => {
    await using s = await setUpSelf()
    for (const node of ['n2', 'n3']) joinAs(node, s.t)
    const { data } = (await s.get('nodes')).body
    expect((data as { addr: string }[]).toSorted((a, b) => (a.addr < b.addr ? -1 : 1))).toEqual([
      { addr: '10.0.0.1:7070', status: 0, zone: 'z1' },
      { addr: 'n2:7070', status: 0, zone: 'z1' },
      { addr: 'n3:7070', status: 1, zone: 'z1' },
    ])
  })

  test('lists its nodes as addresses', async () => {
    await using s = await setUpSelf()
    expect((await s.get('nodes')).text).toBe(
      '{"code":0,"message":"0","ttl":1,"data":[{"addr":"10.0.0.1:7070","status":0,"zone":"z1"}]}',
    )
  })
})

describe('callback', () => {
  test('wraps every answer in a function call', async () => {
    await using s = await setUp()
    await s.register()
    const plain = (await s.get('fetch', UP)).text
    for (const callback of ['cb', 'a.b.c', '$_1']) {
      const answer = await s.get('fetch', { ...UP, callback, jsonp: 'jsonp' })
      expect(answer.text).toBe(`${callback}(${plain})`)
      expect(answer.headers).toMatchObject({
        'content-type': 'application/javascript; charset=utf-8',
        'x-content-type-options': 'nosniff',
        'kratos-status-code': '0',
      })
    }
    const missing = await s.get('fetch', { ...UP, appid: 'b', callback: 'cb' })
    expect(missing.text).toBe(`cb(${NOT_FOUND})`)
    expect(missing.headers['kratos-status-code']).toBe('-404')
  })

  test.each(['alert(1)', 'a b', '<script>', 'a..b', '1a', 'a'.repeat(65)])(
    'returns -400 for the invalid name %s',
    async (callback) => {
      const s = await unchanged()
      const answer = await s.get('nodes', { callback })
      expect(answer.text).toBe(
        '{"code":-400,"message":"callback must be the name of a function.","ttl":1}',
      )
      expect(answer.headers['content-type']).toMatch(/^application\/json/)
    },
  )
})
