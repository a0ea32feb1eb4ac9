import { start } from '@rollcall/runtime'
import { afterEach, describe, expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpPlane } from '../../testing/index.ts'
import { createDirectory, SENTINEL_SETTINGS } from '../../testing/protocols/sentinel-harness.ts'
import type { SentinelSettings } from './directory.ts'

const MINUTE_MS = 60_000

const opened: AsyncDisposable[] = []
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each[Symbol.asyncDispose]()
})

async function setUp(settings: Partial<SentinelSettings> = {}) {
  const { plane, clock, stall } = setUpPlane()
  const { catalog, engine, ...rest } = await setUpCatalog({ clock })
  const hearing = { is: true }
  const follow = (instances = plane) => {
    const directory = createDirectory({
      instances,
      catalog,
      isHearing: () => hearing.is,
      settings: { ...SENTINEL_SETTINGS, ...settings },
      clock,
    })
    const running = start(directory)
    opened.push(running)
    return { directory, running }
  }
  opened.push(rest, start(plane))
  const first = follow()
  const { directory } = first
  const beat = (app: string, ip = '10.0.0.1', { port = 8719, version = '1.8.9' } = {}) => {
    directory.beat({ app, ip, port, hostname: `host-${ip}`, appType: 0, version })
  }
  return {
    plane,
    clock,
    stall,
    catalog,
    engine,
    hearing,
    follow,
    ...first,
    beat,
    live: () => [...directory.live()].map(({ app, id }) => `${app} ${id}`),
    healths: (app: string, of = directory) =>
      of.find(app)?.machines.map(({ ip, isHealthy }) => [ip, isHealthy]),
    /** Advances the time while machines of `shop` send a heartbeat every 10 s. */
    async pass(ms: number, ...ips: readonly string[]) {
      for (let left = ms; left > 0; left -= 10_000) {
        for (const ip of ips) beat('shop', ip)
        await clock.advance(Math.min(left, 10_000))
      }
    },
    revision: () => catalog.status().revision,
  }
}

describe('live machines', () => {
  test('are listed by application, address and port', async () => {
    const s = await setUp()
    s.beat('shop')
    s.beat('shop', '10.0.0.1', { port: 8720 })
    s.beat('shop', '2001:db8::1')
    s.beat('cart')
    expect([...s.directory.live()]).toContainEqual({
      app: 'shop',
      id: '2001:db8::1:8719',
      ip: '2001:db8::1',
      port: 8719,
      hostname: 'host-2001:db8::1',
    })
    expect(s.live().sort()).toEqual([
      'cart 10.0.0.1:8719',
      'shop 10.0.0.1:8719',
      'shop 10.0.0.1:8720',
      'shop 2001:db8::1:8719',
    ])
  })

  test('are omitted a minute after their last heartbeat', async () => {
    const s = await setUp()
    await s.pass(50_000, '10.0.0.1')
    await s.clock.advance(49_000)
    expect(s.live()).toHaveLength(1)
    await s.clock.advance(3_000)
    expect(s.live()).toEqual([])
  })

  test('are not instances of a service with the same name', async () => {
    const s = await setUp()
    s.beat('shop')
    s.plane.register({
      ref: { env: 'default', service: 'shop', id: 'a' },
      facts: { addresses: [] },
    })
    const { instances } = s.plane.snapshot({ env: 'default', service: 'shop' })
    expect([...instances].map(({ id }) => id)).toEqual(['a'])
    expect(s.live()).toEqual(['shop 10.0.0.1:8719'])
  })

  test('are omitted if their id is not an address with a port', async () => {
    const s = await setUp()
    const facts = { addresses: [] }
    for (const id of ['a', '10.0.0.1', '10.0.0.1:x', 'host:80', '10.0.0.1:', ':80']) {
      s.plane.register({ ref: { env: 'infra.sentinel', service: 'shop', id }, facts })
    }
    await s.clock.advance(10_000)
    expect([s.live(), s.directory.find('shop')]).toEqual([[], undefined])
  })
})

describe('the version', () => {
  test('grows when machines appear, change and disappear, also of new applications', async () => {
    const s = await setUp()
    s.beat('shop')
    let last = s.directory.version
    const hasGrown = (): boolean => {
      const before = last
      last = s.directory.version
      return last > before
    }
    await s.clock.advance(2_000)
    expect(hasGrown()).toBe(false)
    s.beat('shop', '10.0.0.2')
    expect([hasGrown(), s.live()]).toEqual([true, ['shop 10.0.0.1:8719', 'shop 10.0.0.2:8719']])
    s.beat('cart')
    expect(hasGrown()).toBe(true)
    expect(s.live()).toContain('cart 10.0.0.1:8719')
    await s.clock.advance(66_200)
    expect([hasGrown(), s.live()]).toEqual([true, []])
  })

  test('stays for a heartbeat without news, and for an instance that is no machine', async () => {
    const s = await setUp()
    s.beat('shop')
    const { version } = s.directory
    await s.pass(30_000, '10.0.0.1')
    s.plane.register({ ref: { env: 'prod', service: 'shop', id: 'a' }, facts: { addresses: [] } })
    expect(s.directory.version).toBe(version)
  })
})

test('is not certain while the node may lack machines', async () => {
  const s = await setUp()
  expect(s.directory.isCertain).toBe(true)
  s.hearing.is = false
  expect(s.directory.isCertain).toBe(false)
  s.hearing.is = true
  s.plane.core.completeness.startOver(s.plane.core.time.nowMs())
  expect(s.directory.isCertain).toBe(false)
})

describe('an unhealthy machine', () => {
  test('stays in the list, with the time of its last heartbeat', async () => {
    const s = await setUp()
    await s.pass(2 * MINUTE_MS, '10.0.0.1', '10.0.0.2')
    const lastMs = s.clock.wallMs() - 10_000
    await s.pass(70_000, '10.0.0.2')
    expect(s.healths('shop')).toEqual([
      ['10.0.0.1', false],
      ['10.0.0.2', true],
    ])
    await s.pass(15 * MINUTE_MS, '10.0.0.2')
    const [machine] = s.directory.find('shop')?.machines ?? []
    expect(machine).toMatchObject({ app: 'shop', hostname: 'host-10.0.0.1', version: '1.8.9' })
    expect(Math.abs((machine?.lastHeartbeatMs ?? 0) - lastMs)).toBeLessThan(10_000)
  })

  test('is healthy again at its next heartbeat', async () => {
    const s = await setUp()
    s.beat('shop')
    await s.clock.advance(10 * MINUTE_MS)
    expect(s.healths('shop')).toEqual([['10.0.0.1', false]])
    s.beat('shop')
    expect(s.healths('shop')).toEqual([['10.0.0.1', true]])
    await s.pass(MINUTE_MS, '10.0.0.1')
    expect(s.catalog.sentinel.apps.get('shop')?.get('10.0.0.1:8719')?.seenAtMs).toBeUndefined()
  })

  test('is unhealthy but live while protection holds it', async () => {
    const s = await setUp()
    const ips = Array.from({ length: 20 }, (_, at) => `10.0.0.${at + 10}`)
    await s.pass(5 * MINUTE_MS, ...ips)
    await s.clock.advance(70_000)
    expect(s.live()).toHaveLength(20)
    expect(s.healths('shop')).toEqual(ips.map((ip) => [ip, false]))
    await s.pass(10_000, ...ips)
    expect(s.healths('shop')).toEqual(ips.map((ip) => [ip, true]))
  })
})

describe('the catalog', () => {
  test('is written for new and changed machines, but not for heartbeats', async () => {
    const s = await setUp()
    await s.pass(MINUTE_MS, '10.0.0.1')
    const revision = s.revision()
    await s.pass(10 * MINUTE_MS, '10.0.0.1')
    expect(s.revision()).toBe(revision)
    s.beat('shop', '10.0.0.1', { version: '1.8.10' })
    await s.clock.advance(10_000)
    expect(s.revision()).toBe(revision + 1)
    expect(s.catalog.sentinel.apps.get('shop')?.get('10.0.0.1:8719')?.version).toBe('1.8.10')
  })

  test('is not needed for healthy machines, and receives them later', async () => {
    const s = await setUp()
    s.engine.cutOff()
    await s.pass(MINUTE_MS, '10.0.0.1')
    expect(s.healths('shop')).toEqual([['10.0.0.1', true]])
    s.engine.mend()
    await s.pass(20_000, '10.0.0.1')
    expect(s.catalog.sentinel.apps.get('shop')?.size).toBe(1)
  })
})

describe('a node that starts without its instances', () => {
  test('shows machines as healthy until they had time to report', async () => {
    const s = await setUp()
    await s.pass(MINUTE_MS, '10.0.0.1', '10.0.0.2')
    await s.running[Symbol.asyncDispose]()
    await s.clock.advance(10 * MINUTE_MS)
    const { directory } = s.follow(setUpPlane().plane)
    await s.clock.advance(50_000)
    const healthy = [
      ['10.0.0.1', true],
      ['10.0.0.2', true],
    ]
    expect(s.healths('shop', directory)).toEqual(healthy)
    await s.clock.advance(20_000)
    expect(s.healths('shop', directory)).toEqual(healthy.map(([ip]) => [ip, false]))
  })
})

describe('a removal', () => {
  test('removes a machine until its next heartbeat', async () => {
    const s = await setUp()
    const address = { ip: '10.0.0.1', port: 8719 }
    await s.pass(MINUTE_MS, '10.0.0.1', '10.0.0.2')
    const removing = s.directory.remove('shop', address)
    await s.clock.advance(500)
    expect(await removing).toBe(true)
    await s.pass(MINUTE_MS, '10.0.0.2')
    expect(s.healths('shop')).toEqual([['10.0.0.2', true]])
    expect(await s.directory.remove('shop', address)).toBe(false)
    s.beat('shop')
    expect(s.healths('shop')).toHaveLength(2)
  })

  test.for([2, 30])(
    'removes %d unhealthy machines, and spares healthy ones and other applications',
    async (count) => {
      const s = await setUp()
      const dead = Array.from({ length: count }, (_, at) => `10.0.1.${10 + at}`)
      s.beat('cart', '10.0.1.10')
      await s.pass(MINUTE_MS, '10.0.0.1', ...dead)
      expect(await s.directory.removeUnhealthy('shop')).toEqual([])
      await s.pass(2 * MINUTE_MS, '10.0.0.1')
      const removing = s.directory.removeUnhealthy('shop')
      // This machine comes back while the removal runs.
      await s.pass(MINUTE_MS, '10.0.0.1', '10.0.1.11')
      expect(await removing).toEqual(dead.map((ip) => `${ip}:8719`))
      expect(s.healths('shop')).toEqual([
        ['10.0.0.1', true],
        ['10.0.1.11', true],
      ])
      expect(s.catalog.sentinel.apps.get('shop')?.size).toBe(2)
      expect(s.healths('cart')).toEqual([['10.0.1.10', false]])
    },
  )

  test('happens only by request by default', async () => {
    const s = await setUp()
    s.beat('shop')
    await s.clock.advance(30 * MINUTE_MS)
    expect(s.directory.names()).toEqual(['shop'])
    expect(s.directory.find('shop')?.isShown).toBe(true)
  })

  test('happens after `removeAfterMs`, which is at least five minutes', async () => {
    const s = await setUp({ removeAfterMs: 1 })
    await s.pass(MINUTE_MS, '10.0.0.1', '10.0.0.2')
    await s.pass(4 * MINUTE_MS, '10.0.0.2')
    expect(s.healths('shop')).toHaveLength(2)
    await s.pass(2 * MINUTE_MS, '10.0.0.2')
    expect(s.healths('shop')).toEqual([['10.0.0.2', true]])
  })

  test('of an application needs `removeAppAfterMs` without a healthy machine', async () => {
    const s = await setUp({ removeAppAfterMs: 10 * MINUTE_MS, hideAppAfterMs: 5 * MINUTE_MS })
    s.beat('cart')
    await s.pass(9 * MINUTE_MS, '10.0.0.2')
    expect([s.directory.names(), s.directory.find('cart')?.isShown]).toEqual([
      ['cart', 'shop'],
      false,
    ])
    await s.pass(2 * MINUTE_MS, '10.0.0.2')
    expect(s.directory.names()).toEqual(['shop'])
  })

  test('waits after a time in which the node could not receive heartbeats', async () => {
    const s = await setUp({ removeAfterMs: 5 * MINUTE_MS })
    s.beat('shop')
    await s.clock.advance(2 * MINUTE_MS)
    s.hearing.is = false
    await s.clock.advance(10 * MINUTE_MS)
    s.hearing.is = true
    await s.clock.advance(50_000)
    expect(s.healths('shop')).toHaveLength(1)
    await s.clock.advance(30_000)
    expect(s.directory.names()).toEqual([])
  })
})
