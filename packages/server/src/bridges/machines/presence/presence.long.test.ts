import { describe, expect, test } from 'vitest'
import { resourceByKey } from '../../../testing/catalog/catalog-harness.ts'
import { PLACED_AT, REPORT_TAG } from './unplaced.ts'
import { disposeAfterTest, FACTS, fleet, MINUTE_MS, setUp, setUpFleet } from './testing/set-up.ts'

const MACHINES = { env: 'default', service: 'infra.machine' }

describe('a new machine', () => {
  test('is in the pool within three seconds, with its properties', async () => {
    const s = await setUp()
    s.follow()
    s.beat('h')
    await s.pass(3_000, 'h')
    const rows = s.catalog.machines.find('h')
    expect(rows).toMatchObject([
      { ns: 'pool', properties: { hostname: 'h', ip: '10.0.0.1,10.0.0.2', status: 'online' } },
    ])
  })

  test('is in every matching leaf', async () => {
    const s = await setUp()
    await s.catalog.namespaces.create('', { name: 'web', kind: 'leaf', match: '^h' })
    await s.catalog.namespaces.create('', { name: 'all', kind: 'leaf', match: '' })
    s.follow()
    await s.pass(3_000, 'h')
    expect(s.catalog.machines.find('h').map(({ ns }) => ns)).toContain('web')
  })

  test('is not moved if it is in a namespace already', async () => {
    const s = await setUp()
    await s.catalog.namespaces.create('', { name: 'web', kind: 'leaf' })
    await s.add('web', { hostname: 'h', status: 'online', owner: 'me' })
    s.follow()
    await s.pass(10_000, 'h')
    expect(s.rows('h')).toEqual([{ hostname: 'h', status: 'online', owner: 'me' }])
  })

  test('stays removed until its next heartbeat, also after a restart of the bridge', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(3_000, 'h')
    await s.catalog.machines.remove('h')
    await s.pass(15_000)
    s.follow()
    await s.pass(15_000)
    expect(s.rows('h')).toEqual([])
    await s.pass(15_000, 'h')
    expect(s.statuses('h')).toEqual(['online'])
  })

  test('does not return from its last report, which ends once the view has its removal', async () => {
    const s = await setUp()
    s.follow()
    const { revision } = await s.add('pool', { hostname: 'h' })
    const report = (id: string, placedAt: number, node = s.plane.place.node) => {
      const facts = {
        addresses: [],
        tags: [REPORT_TAG],
        metadata: { [PLACED_AT]: `${placedAt}@${node}` },
      }
      s.plane.register({ ref: { ...MACHINES, id }, facts })
    }
    report('h', revision)
    report('ahead', revision + 100)
    report('of-peer', revision, 'with-another-catalog')
    await s.catalog.machines.remove('h')
    await s.pass(15_000)
    expect([s.rows('h'), s.rows('ahead')]).toEqual([[], []])
    expect(Array.from(s.plane.snapshot(MACHINES).own, ({ id }) => id).sort()).toEqual([
      'ahead',
      'of-peer',
    ])
    expect(s.statuses('of-peer')).toEqual(['online'])
  })

  test('is not added again for the report at a peer with the same catalog', async () => {
    const s = await setUp()
    const cluster = { version: '3.6.0', members: [], term: 1, leader: undefined }
    const status = { ...s.engine.status(), cluster }
    s.engine.status = () => status
    s.follow()
    const { revision } = await s.add('pool', { hostname: 'h' })
    const facts = {
      addresses: [],
      tags: [REPORT_TAG],
      metadata: { [PLACED_AT]: `${revision}@peer` },
    }
    s.plane.register({ ref: { ...MACHINES, id: 'h' }, facts })
    await s.catalog.machines.remove('h')
    await s.pass(15_000)
    expect(s.rows('h')).toEqual([])
  })

  test('is not registered under its old name after a rename, if its instance disappears late', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(10_000, 'h')
    await s.catalog.machines.rename('h', { hostname: 'i' })
    await s.pass(5_000, 'h')
    s.cancel('h')
    await s.pass(20_000, 'i')
    expect(s.rows('h')).toEqual([])
    expect(s.statuses('i')).toEqual(['online'])
  })

  test('is not registered under its old name after a rename, if it has just appeared', async () => {
    const s = await setUp()
    await s.add('pool', { hostname: 'h' })
    s.follow()
    await s.pass(1_500)
    s.beat('h')
    await s.pass(100)
    await s.catalog.machines.rename('h', { hostname: 'i' })
    await s.pass(900)
    s.cancel('h')
    await s.pass(20_000, 'i')
    expect(s.rows('h')).toEqual([])
    expect(s.statuses('i')).toEqual(['online'])
  })

  test('is not registered if that is disabled, but its status is updated', async () => {
    const s = await setUp({ register: false })
    await s.add('pool', { hostname: 'h', status: 'dead' })
    s.follow()
    await s.pass(10_000, 'h', 'other')
    expect([s.statuses('h'), s.statuses('other')]).toEqual([['online'], []])
  })
})

test('heartbeats write nothing to the catalog', async () => {
  const s = await setUp()
  s.follow()
  await s.pass(MINUTE_MS, 'a', 'b')
  const before = s.revision()
  await s.pass(60 * MINUTE_MS, 'a', 'b')
  expect(s.revision()).toBe(before)
})

describe('a machine that disappears', () => {
  test('is dead after the configured time, and online when it returns, with one commit each', async () => {
    const s = await setUp()
    for (const name of ['a', 'b']) {
      await s.catalog.namespaces.create('', { name, kind: 'leaf', match: 'h' })
    }
    s.follow()
    await s.pass(MINUTE_MS, 'h', 'other')
    await s.pass(11 * MINUTE_MS, 'other')
    expect(s.statuses('h')).toEqual(['online', 'online'])
    const before = s.revision()
    await s.pass(MINUTE_MS, 'other')
    expect(s.rows('h')).toMatchObject([
      { status: 'dead', deadSince: expect.stringMatching(/^17\d{8}$/) },
      { status: 'dead' },
    ])
    expect(s.revision()).toBe(before + 1)

    await s.pass(2_000, 'h', 'other')
    expect(s.revision()).toBe(before + 2)
    for (const row of s.rows('h')) {
      expect(row).toMatchObject({ status: 'online' })
      expect(row).not.toHaveProperty('deadSince')
    }
  })

  test('is dead after the configured time also if it was cancelled', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    s.cancel('h')
    await s.pass(10 * MINUTE_MS + 10_000)
    expect(s.statuses('h')).toEqual(['dead'])
  })

  test('stays online if only one of its instances in two zones is cancelled', async () => {
    const s = await setUp({ deadAfterMs: MINUTE_MS })
    const inZone = (zone: string) => ({ ...MACHINES, id: 'h', zone })
    const facts = { ...FACTS, hostname: 'h', ttlMs: 10 * MINUTE_MS }
    s.follow()
    for (const zone of ['old', 'new']) s.plane.register({ ref: inZone(zone), facts })
    await s.pass(10_000)

    s.plane.cancel(inZone('old'))
    await s.pass(2 * MINUTE_MS)

    expect(s.statuses('h')).toEqual(['online'])
  })

  test('is dead after its grace period if it was never present', async () => {
    const s = await setUp()
    await s.add('pool', { hostname: 'h', status: 'online' })
    s.follow()
    await s.pass(39 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['online'])
    await s.pass(2 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['dead'])
  })
})

describe('an operator’s offline status', () => {
  test('remains, whether the machine is present or not', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    await s.catalog.machines.merge('h', { status: 'offline' })
    const before = s.revision()
    await s.pass(10 * MINUTE_MS, 'h')
    await s.pass(60 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['offline'])
    expect(s.revision()).toBe(before)
  })

  test.each([1, 3, 5, 7, 9])(
    'is not overwritten by a node that learns of it %i s late',
    async (seconds) => {
      const s = await setUp()
      s.follow()
      await s.pass(MINUTE_MS, 'h')
      await s.pass(11 * MINUTE_MS)
      s.engine.pauseWatches()
      const merging = s.catalog.machines.merge('h', { status: 'offline' })
      await s.pass(MINUTE_MS + seconds * 1_000)
      s.engine.resumeWatches()
      await s.pass(MINUTE_MS)
      await merging
      expect(s.statuses('h')).toEqual(['offline'])
    },
  )

  test('ends after its sleep, and the machine then gets a new grace period', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    const sleep = String(Math.floor(s.clock.wallMs() / 1_000) + 3_600)
    await s.catalog.machines.merge('h', { status: 'offline', sleep })
    await s.pass(59 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['offline'])
    await s.pass(2 * MINUTE_MS)
    expect(s.rows('h')).toEqual([{ hostname: 'h', ip: '10.0.0.1,10.0.0.2', status: 'online' }])
    await s.pass(30 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['online'])
    await s.pass(15 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['dead'])
  })
})

describe('a registry that could not receive heartbeats', () => {
  test('declares no machine dead after a stall', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(MINUTE_MS, ...fleet)
    s.clock.stall(600 * MINUTE_MS)
    await s.pass(11 * MINUTE_MS)
    expect(s.tally(fleet)).toEqual({ online: 40 })
  })

  test('does not count a stall as absence', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(MINUTE_MS, ...fleet)
    await s.pass(5 * MINUTE_MS, ...fleet.slice(1))
    s.clock.stall(20 * MINUTE_MS)
    await s.pass(5 * MINUTE_MS, ...fleet.slice(1))
    expect(s.tally(fleet)).toEqual({ online: 40 })
  })
})

test('two nodes with one catalog reach the same result', async () => {
  const s = await setUp()
  const other = await s.another('n2')
  disposeAfterTest(other)
  s.follow()
  s.follow(other.catalog)
  await s.pass(MINUTE_MS, 'h')
  expect(s.statuses('h')).toEqual(['online'])
  await s.pass(13 * MINUTE_MS)
  expect(s.statuses('h')).toEqual(['dead'])
  await s.pass(5_000, 'h')
  expect(s.statuses('h')).toEqual(['online'])
})

test('what could not be written is written later', async () => {
  const s = await setUp()
  s.follow()
  await s.pass(MINUTE_MS, 'h')
  s.engine.breakWrites('the disk is full')
  await s.pass(20 * MINUTE_MS, 'new')
  expect([s.statuses('h'), s.statuses('new')]).toEqual([['online'], []])
  s.engine.mend()
  await s.pass(10_000, 'new')
  expect([s.statuses('h'), s.statuses('new')]).toEqual([['dead'], ['online']])
})

describe('with an access file', () => {
  async function setUpShared(guest: Record<string, string>, own: Record<string, string> = {}) {
    const s = await setUp({}, { hasPrincipals: true })
    await s.catalog.namespaces.create('', { name: 'guest', kind: 'leaf' })
    await s.add('pool', { hostname: 'h', ...own })
    await s.add('guest', { hostname: 'h', ...guest })
    s.follow()
    const status = (ns: string) =>
      resourceByKey(s.catalog, ['machine', ns, 'h'])?.properties['status']
    return { ...s, both: () => [status('pool'), status('guest')] }
  }

  test('a row that is offline does not stop the status of the other rows', async () => {
    const s = await setUpShared({ status: 'offline' })
    await s.pass(MINUTE_MS, 'h')
    expect(s.both()).toEqual(['online', 'offline'])
    s.cancel('h')
    await s.pass(11 * MINUTE_MS)
    expect(s.both()).toEqual(['dead', 'offline'])
  })

  test('the end of a sleep wakes only its own row', async () => {
    const s = await setUpShared({ status: 'offline', sleep: '1' }, { status: 'repair' })
    await s.pass(MINUTE_MS, 'h')
    expect(s.both()).toEqual(['repair', 'online'])
  })
})

describe('a new machine', () => {
  test('is only registered if presence is disabled', async () => {
    const s = await setUp({ presence: false })
    s.follow()
    await s.pass(10_000, 'h')
    await s.pass(120 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['online'])
  })
})

describe('a machine that disappears', () => {
  test('is not dead if it returns in time, even repeatedly', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    const before = s.revision()
    for (let time = 0; time < 5; time += 1) {
      await s.pass(9 * MINUTE_MS)
      await s.pass(MINUTE_MS, 'h')
    }
    expect(s.revision()).toBe(before)
  })

  test('is removed after the configured time, if there is one', async () => {
    const s = await setUp({ removeAfterMs: 60 * MINUTE_MS })
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    await s.pass(71 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['dead'])
    await s.pass(2 * MINUTE_MS)
    expect(s.statuses('h')).toEqual([])
  })

  test('gets the full delay again if it is restored right after its removal', async () => {
    const s = await setUp({ removeAfterMs: MINUTE_MS, deadAfterMs: 1_000 })
    s.follow()
    await s.pass(30_000, 'h')
    while (s.statuses('h').length > 0) await s.pass(1_000)
    await s.add('pool', { hostname: 'h', status: 'dead' })
    await s.pass(MINUTE_MS)
    expect(s.statuses('h')).toEqual(['dead'])
  })
})

describe('a registry that could not receive heartbeats', () => {
  test('declares no machine dead after a start before the slowest agent has reported', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(25 * MINUTE_MS)
    await s.pass(60 * MINUTE_MS, ...fleet)
    expect(s.tally(fleet)).toEqual({ online: 40 })
  })

  test('declares no machine dead while it is isolated, nor soon after', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(MINUTE_MS, ...fleet.slice(1))
    s.hearing.is = false
    await s.pass(60 * MINUTE_MS, ...fleet.slice(1))
    s.hearing.is = true
    await s.pass(39 * MINUTE_MS, ...fleet.slice(1))
    expect(s.tally(fleet)).toEqual({ online: 40 })
    await s.pass(2 * MINUTE_MS, ...fleet.slice(1))
    expect(s.tally(fleet)).toEqual({ online: 39, dead: 1 })
  })

  test('limits deaths if many machines disappear at once, after protection has ended', async () => {
    const s = await setUpFleet()
    const { presence } = s.follow()
    await s.pass(5 * MINUTE_MS, ...fleet)
    // The instance plane retains all of them for an hour, and then removes them.
    await s.pass(60 * MINUTE_MS)
    expect(s.plane.snapshot({ env: 'default', service: 'infra.machine' }).protected).not.toBeNull()
    await s.pass(40 * MINUTE_MS)
    expect(s.tally(fleet)).toEqual({ online: 40 })
    await s.pass(5 * MINUTE_MS)
    expect(s.tally(fleet)).toEqual({ online: 34, dead: 6 })
    expect(presence.heldBack).toBe(34)
    await s.pass(60 * MINUTE_MS)
    expect(s.tally(fleet)['dead']).toBeGreaterThan(6)
    expect(s.tally(fleet)['dead']).toBeLessThanOrEqual(12)
    await s.pass(10_000, ...fleet)
    expect(s.tally(fleet)).toEqual({ online: 40 })
    expect(presence.heldBack).toBe(0)
  })
})
