import { expect, test } from 'vitest'
import { DEFAULT_FACTS } from '../../testing/instances/default-facts.ts'
import { setUpPlane, type PlaneSetUp } from '../../testing/index.ts'
import { REFUSE_MS, UNKNOWN } from '../constants.ts'
import { POLICY_ID, type StoredInstance } from '../record/record.ts'
import { stampAt, type Origin } from '../record/stamp.ts'
import { load } from './load.ts'

const TTL_MS = 90_000
const START_MS = 1_700_000_000_000
const EARLIER: Origin = { node: 'n1', inc: stampAt(START_MS - 60_000) }

interface StoredOf {
  readonly service?: string
  /** The wall time of all stamps. */
  readonly stampedMs?: number
  readonly ttlMs?: number
}

/** A record of an earlier process of the node. */
function stored(id: string, about: StoredOf = {}): StoredInstance {
  const { service = 'web', stampedMs = START_MS - 10_000, ttlMs = TTL_MS } = about
  const stamp = { at: stampAt(stampedMs), by: EARLIER }
  return {
    key: { env: 'default', service, zone: 'z1', id },
    record: {
      life: {
        lifetime: stamp,
        cancelled: false,
        lifeVersion: stamp,
        evicted: false,
        home: EARLIER,
        tombAtMs: 0,
      },
      content: {
        ...DEFAULT_FACTS,
        lifetime: stamp,
        contentVersion: stamp,
        clientVersion: stamp,
        unknownFacts: [],
        registeredAtMs: stampedMs,
        upSinceMs: stampedMs,
        addresses: ['http://10.0.0.9:80'],
        ttlMs,
      },
      override: null,
    },
  }
}

function setUp(options: PlaneSetUp = {}) {
  const harness = setUpPlane(options)
  return { ...harness, load: (...items: StoredInstance[]) => harness.plane.load(items) }
}

test('a loaded instance is visible for a full ttl, then hidden, but not evicted', () => {
  const { load, run, ids, entry, events } = setUp()
  expect(load(stored('a'))).toEqual({ loaded: 1, refused: 0, leftOut: 0 })
  expect(entry()?.record.life?.home).toBe(EARLIER)
  run(TTL_MS - 1_000)
  expect(ids()).toEqual(['a'])
  run(3_000)
  expect(ids()).toEqual([])
  expect(events()).toEqual(['loaded', 'hidden'])
})

test('a renewal makes this node the home of a loaded instance', () => {
  const { load, run, renew, ids, events } = setUp()
  load(stored('a'))
  run(60_000)
  expect(renew()).toEqual({ home: 'n1' })
  run(80_000)
  expect(ids()).toEqual(['a'])
  run(12_000)
  expect(events()).toEqual(['loaded', 'claimed', 'evicted'])
})

test('a loaded instance gets its full ttl after days on disk, and is then dropped without a renewal', () => {
  const { load, run, ids, entry } = setUp()
  load(stored('a', { stampedMs: START_MS - 5 * 86_400_000 }))
  run(TTL_MS - 1_000)
  expect(ids()).toEqual(['a'])
  run(5_000)
  expect(entry()).toBeUndefined()
})

test('loaded instances do not count as newcomers, and protection holds them when most of them lapse', () => {
  const { load, keepAlive, ids, entry, plane } = setUp()
  const names = Array.from({ length: 20 }, (_, at) => `i${at}`)
  load(...names.map((id) => stored(id)))
  expect(entry({ id: 'i0' })?.appearedAtMs).toBe(UNKNOWN)
  keepAlive(names.slice(0, 5), 120_000)
  expect(ids()).toHaveLength(20)
  expect(plane.stats()).toMatchObject({ held: 15, protectedServices: 1 })
})

test('new stamps are later than loaded ones', () => {
  const { load, register, record } = setUp()
  const ahead = START_MS + 30_000
  load(stored('a', { stampedMs: ahead }))
  register({ id: 'b' })
  expect(record({ id: 'b' })?.life?.lifeVersion.at).toBeGreaterThan(stampAt(ahead))
})

test('rejects only records with a stamp more than a day ahead', () => {
  const { load, ids } = setUp()
  const farMs = START_MS + REFUSE_MS + 1
  const far = stored('far', { stampedMs: farMs })
  const overridden = stored('overridden')
  const over = { at: stampAt(farMs), by: EARLIER }
  const override = { ...overridden.record, override: { over, value: null } }
  const homed = stored('homed')
  const life = homed.record.life && { ...homed.record.life, home: { node: 'n2', inc: over.at } }
  const parts = [
    { ...overridden, record: override },
    { ...homed, record: { ...homed.record, life } },
  ]
  const near = stored('near', { stampedMs: START_MS + REFUSE_MS })
  expect(load(far, ...parts, near)).toEqual({ loaded: 1, refused: 3, leftOut: 0 })
  expect(ids()).toEqual(['near'])
})

test('loads instances, tombstones and policies, and no nodes of the registry', () => {
  const { load, plane } = setUp()
  const { key, record } = stored('a')
  const tomb = record.life && { ...record.life, cancelled: true, tombAtMs: START_MS }
  const override = {
    over: { at: stampAt(START_MS), by: EARLIER },
    value: 'protection_forbidden',
  } as const
  const policy = { key: { ...key, id: POLICY_ID }, record: { life: null, content: null, override } }
  const lone = { key, record: policy.record }
  const tally = load(
    { key, record: { ...record, life: tomb } },
    lone,
    stored('n1', { service: 'infra.discovery' }),
    policy,
  )
  expect(tally).toEqual({ loaded: 2, refused: 2, leftOut: 0 })
  expect([...plane.core.table.entries()].map(({ id }) => id)).toEqual(['a', POLICY_ID])
  expect(plane.protect({ env: 'default', service: 'web' }, 'forbid').forbidden).toBe(true)
})

test('loads policies and known instances even when the node is full', () => {
  const { load, ids, register } = setUp({ limits: { instancesMax: 2 } })
  register({ id: 'a' })
  const override = { over: { at: stampAt(START_MS), by: EARLIER }, value: null }
  const policy = {
    key: { ...stored('a').key, id: POLICY_ID },
    record: { life: null, content: null, override },
  }
  expect(load(stored('b'), stored('c'), stored('a', { stampedMs: START_MS + 1 }), policy)).toEqual({
    loaded: 3,
    refused: 0,
    leftOut: 1,
  })
  expect(ids().sort()).toEqual(['a', 'b'])
})

test('a newer registration wins over the record from disk, and keeps its deadline', () => {
  const { load, register, run, shown, ids, plane, ref } = setUp()
  register({ id: 'a' }, { version: 'new' })
  register({ id: 'gone' })
  plane.cancel(ref({ id: 'gone' }))
  run(60_000)
  load(stored('a'), stored('gone'))
  expect(shown()?.record.content.version).toBe('new')
  expect(ids()).toEqual(['a'])
  run(32_000)
  expect(ids()).toEqual([])
  expect(plane.stats()).toMatchObject({ live: 0, shown: 0, held: 0 })
})

test('loading a record twice keeps its hide time, and counts it once', () => {
  const { load, run, ids, entry } = setUp()
  load(stored('a'))
  run(60_000)
  load(stored('a'))
  expect(entry()?.service.losses?.size).toBe(1)
  run(32_000)
  expect(ids()).toEqual([])
})

test('omits records that are not later than one that a peer has dropped, unless the peers have the same life', () => {
  const { load, ids, plane, record } = setUp()
  const overridden = ({ key, record: parts }: StoredInstance, atMs: number): StoredInstance => {
    const override = { over: { at: stampAt(atMs), by: EARLIER }, value: 'down' } as const
    return { key, record: { ...parts, override } }
  }
  // The records of the peers. Two of the instances have registered again.
  const again = { stampedMs: START_MS - 1_000 }
  load(stored('same'), stored('again', again), stored('lately', again))
  plane.core.memory.peersForgottenMs = START_MS - 5_000
  load(
    stored('ended'),
    stored('new', { stampedMs: START_MS - 4_999 }),
    overridden(stored('same'), START_MS - 9_000),
    overridden(stored('again'), START_MS - 9_000),
    overridden(stored('lately'), START_MS - 2_000),
  )
  expect(ids().sort()).toEqual(['again', 'lately', 'new', 'same'])
  const overrides = ['same', 'again', 'lately'].map((id) => record({ id })?.override?.value)
  expect(overrides).toEqual(['down', undefined, 'down'])
})

test('the time for which peers have served since the disk was written counts towards the ttl', () => {
  const { plane, run, ids, renew } = setUp()
  plane.core.memory.peersServedMs = 60_000
  plane.load([stored('a', { ttlMs: 50_000 }), stored('b')], 3_600_000)
  plane.load([stored('c')], 1_000)
  expect(ids().sort()).toEqual(['b', 'c'])
  run(32_000)
  expect(ids()).toEqual(['c'])
  renew({ id: 'a' })
  expect(ids().sort()).toEqual(['a', 'c'])
})

test('after a zone is renamed, an instance keeps the old zone until it is cancelled', () => {
  const it = setUp({ zone: 'renamed' })
  load(it.plane.core, [stored('a')])

  expect(it.register({ id: 'a' }).instance.zone).toBe('z1')
  expect(it.register({ id: 'b' }).instance.zone).toBe('renamed')
  it.plane.cancel(it.ref({ id: 'a' }))
  expect(it.register({ id: 'a' }).instance.zone).toBe('renamed')
})
