import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import {
  endedRecord,
  HOME,
  keyOfId,
  liveRecord,
  testNodes,
  WALL_MS,
  type TestNode,
} from '../../testing/instances/replication-harness.ts'
import type { FactsRequest } from '../record/facts.ts'
import { EMPTY_RECORD, type InstanceRecord } from '../record/record.ts'
import { receive } from '../replication/receive.ts'

/** It has room for 280 kB of tombstones, and for 60 kB of their contents. */
const LIMIT_BYTES = 4_000_000
const LARGE = { metadata: { text: 'x'.repeat(10_000) } }
const SESSION = WALL_MS - 1_000

function setUp(tombstonesMax = 100_000) {
  const it = setUpPlane({
    memoryLimitBytes: LIMIT_BYTES,
    wallStartMs: WALL_MS,
    limits: { tombstonesMax },
  })
  const { core } = it.plane
  const churn = (count: number, facts: Partial<FactsRequest> = {}, service = 'other'): void => {
    for (let at = 0; at < count; at += 1) {
      it.register({ service, id: `i${at}` }, facts)
      it.plane.cancel(it.ref({ service, id: `i${at}` }))
    }
  }
  const take = (id: string, record: InstanceRecord) =>
    receive(
      core,
      { key: keyOfId(id), record },
      { isNewChange: false, isBooting: false, handOver() {} },
    )
  return { ...it, core, churn, take }
}

test('large metadata displaces neither the tombstones of others nor their small contents', () => {
  const it = setUp()
  it.register({}, {}, SESSION)
  it.plane.cancel(it.ref(), SESSION)

  it.churn(200, LARGE)

  expect(it.core.tombstones.size).toBe(201)
  expect(it.core.tombstones.heldBytes).toBeLessThan(0.085 * LIMIT_BYTES)
  expect(it.record()?.content).not.toBeNull()
  const hasContent = (id: string) => it.record({ service: 'other', id })?.content !== null
  expect(['i190', 'i197', 'i199'].map(hasContent)).toEqual([false, true, true])
  expect(() => it.register({}, {}, SESSION)).toThrow('this session was cancelled')
})

test.for([
  ['small', {}],
  ['large', LARGE],
] as const)('the edits of an operator on %s metadata survive churn of both sizes', ([, facts]) => {
  const it = setUp()
  it.register({}, { ...facts, ttlMs: 9_000 }, SESSION)
  it.plane.set(it.ref(), { weight: 7 })
  it.run(11_000)

  it.churn(100, LARGE, 'large')
  it.churn(100)

  expect(it.register({}, facts, SESSION).instance.record.content.weight).toBe(7)
})

test.for([
  ['a drain', { override: { over: { at: 1, by: HOME }, value: 'out_of_service' } }],
  ['a persistent instance', { persistence: { revision: 1, checker: 'none' } }],
] as const)('the content of %s survives the churn of ordinary instances', ([, state]) => {
  const it = setUp()
  const { override, persistence } = { override: null, persistence: null, ...state }
  const { life, content } = endedRecord('cancelled')
  it.take('a', { life, content: content && { ...content, persistence }, override })

  it.churn(150)

  expect(it.record()?.content).not.toBeNull()
})

test('a release takes contents evenly from the queues, and no more than it needs', () => {
  const it = setUp()
  it.churn(2, LARGE, 'large')
  it.churn(40)
  const withContent = (service: string): number =>
    [...it.core.tombstones].filter((one) => one.service.name === service && one.record.content)
      .length

  it.core.tombstones.release(1)
  expect([withContent('large'), withContent('other')]).toEqual([2, 39])
  it.core.tombstones.release(20_000)
  expect(withContent('large')).toBe(1)
  expect(withContent('other')).toBeGreaterThan(15)
})

test('a tombstone without its content keeps its override, its explanation and the digest', () => {
  const it = setUp()
  it.register({}, { ttlMs: 9_000 })
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  it.run(11_000)
  const before = [it.core.digest.root, it.plane.revision]

  it.core.tombstones.release(1)

  expect(it.record()?.content).toBeNull()
  expect([it.core.digest.root, it.plane.revision]).toEqual(before)
  expect(it.plane.explain(it.ref()).sentence).toMatch(/evicted .* within its ttl \(last renewal/)
  expect(it.register().instance.record.override?.value).toBe('out_of_service')
})

test('asks for the content that it has dropped when a peer refutes the eviction', () => {
  const it = setUp()
  it.take('a', endedRecord('evicted'))
  it.core.tombstones.release(1)
  const claimed = liveRecord({ verMs: WALL_MS + 1, by: HOME })

  expect(it.take('a', { ...EMPTY_RECORD, life: claimed.life })).toBe('incomplete')
  expect([it.ids(), it.take('a', claimed), it.ids()]).toEqual([[], 'merged', ['a']])
  expect(it.core.tombstones.heldBytes).toBe(0)
})

test('drops the oldest tombstones at their share of the memory, and only a few more', () => {
  const it = setUp()

  it.churn(600)

  const { heldBytes, size } = it.core.tombstones
  expect(heldBytes).toBeGreaterThan(0.08 * LIMIT_BYTES)
  expect(heldBytes).toBeLessThanOrEqual(0.085 * LIMIT_BYTES)
  const newest = Array.from({ length: size }, (_, at) => `i${600 - size + at}`)
  expect(Array.from(it.core.tombstones, ({ id }) => id)).toEqual(newest)
  expect(it.core.feed.heldBytes).toBeLessThanOrEqual(0.015 * LIMIT_BYTES)
})

test('a release drops all contents before the first tombstone', () => {
  const it = setUp()
  it.churn(3, LARGE)
  const { tombstones } = it.core

  tombstones.release(30_000)
  expect([tombstones.size, tombstones.heldBytes < 10_000]).toEqual([3, true])
  tombstones.release(1)
  expect(Array.from(tombstones, ({ id }) => id)).toEqual(['i1', 'i2'])
  tombstones.release(Infinity)
  expect([tombstones.size, tombstones.heldBytes]).toEqual([0, 0])
})

test('the policy of a service is no tombstone', () => {
  const it = setUp()
  it.register()
  it.plane.protect(it.ref(), 'forbid')
  expect(it.core.tombstones.size).toBe(0)
})

test('counts a content that arrives later, and nothing after the horizon', () => {
  const it = setUp()
  const record = endedRecord('cancelled')
  it.take('a', { ...record, content: null })
  const bareBytes = it.core.tombstones.heldBytes

  it.plane.load([{ key: keyOfId('a'), record }])
  expect(it.core.tombstones.heldBytes).toBeGreaterThan(bareBytes + 500)

  it.run(7_210_000)
  expect(it.core.tombstones.heldBytes).toBe(0)
})

test('a sync brings back a dropped tombstone only if it displaces no other', () => {
  const it = setUp(2)
  const endedAt = (afterMs: number) => endedRecord('cancelled', {}, WALL_MS + afterMs)
  const ids = () => Array.from(it.core.tombstones, ({ id }) => id).join('')
  for (const [at, id] of ['a', 'b', 'c'].entries()) it.take(id, endedAt(at))
  it.take('a', endedAt(0))
  expect(ids()).toBe('bc')

  it.register({ id: 'c' })
  it.take('a', endedAt(0))
  expect(ids()).toBe('ba')

  it.core.tombstones.release(it.core.tombstones.heldBytes)
  it.take('a', endedAt(0))
  it.take('b', endedAt(1))
  it.take('d', endedAt(2))
  expect(ids()).toBe('d')
})

function churnAt({ plane }: TestNode, id: string, facts: Partial<FactsRequest> = {}): () => void {
  const ref = { env: 'default', service: 'web', id }
  plane.register({ ref, facts: { addresses: ['http://10.0.0.1:80'], ...facts } })
  return () => plane.cancel(ref)
}

test('a small node keeps its newest tombstones beside a peer with more memory', () => {
  const it = testNodes()
  const large = it.start('n1', ['n2'])
  const { tombstones } = it.start('n2', ['n1'], { memoryLimitBytes: 400_000 }).plane.core
  it.run(5_000)
  for (let at = 0; at < 60; at += 1) {
    churnAt(large, `i${at}`)()
    it.run(50)
  }

  it.run(40_000)

  const ids = Array.from(tombstones, ({ id }) => id)
  expect([large.plane.core.tombstones.size, ids.length < 40]).toEqual([60, true])
  expect(ids).toEqual(Array.from(ids, (_, at) => `i${60 - ids.length + at}`))
})

test('the ended instances of another zone have their own share', () => {
  const it = testNodes()
  const east = it.start('e1', ['w1'], { zone: 'east', memoryLimitBytes: LIMIT_BYTES })
  const west = it.start('w1', [], { zone: 'west' })
  it.run(10_000)
  churnAt(east, 'own')()
  const cancels = Array.from({ length: 60 }, (_, at) => churnAt(west, `i${at}`, LARGE))
  it.run(1_000)

  for (const cancel of cancels) cancel()
  it.run(1_000)

  const { table, tombstones, remoteTombstones } = east.plane.core
  const remotes = [...(table.service(keyOfId(''))?.remotes?.values() ?? [])].flat()
  expect([tombstones.size, remotes.length]).toEqual([1, remoteTombstones.size])
  expect(remotes.length).toBeLessThan(40)
  expect(remotes.filter(({ copy }) => copy.record.content)).toHaveLength(1)
  churnAt(west, 'i59')
  it.run(1_000)
  expect(east.plane.explain({ ...keyOfId('i59'), zone: 'west' }).verdict).toBe('visible')
  expect(remoteTombstones.size).toBe(remotes.length - 1)
})

const DRAIN = { over: { at: 1, by: HOME }, value: 'out_of_service' } as const

test.for([
  ['number', 20],
  ['memory', 100_000],
] as const)('a drain survives a restart while other tombstones exceed their %s', ([, countMax]) => {
  const it = setUp(countMax)
  it.register()
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  it.plane.cancel(it.ref())

  it.churn(600)
  it.core.tombstones.release(it.core.tombstones.heldBytes / 2)

  expect(it.register().instance.record.override?.value).toBe('out_of_service')
})

test('a sync brings an old drain to a node that has dropped newer tombstones', () => {
  const it = setUp(20)
  it.churn(30)

  it.take('a', { ...endedRecord('cancelled', {}, WALL_MS - 1), override: DRAIN })

  expect([it.record()?.override, it.core.tombstones.size]).toEqual([DRAIN, 20])
})

test('a tombstone that gets a drain later counts once, and survives churn', () => {
  const it = setUp(20)
  it.take('a', endedRecord('evicted'))
  it.plane.load([{ key: keyOfId('a'), record: { ...endedRecord('evicted'), override: DRAIN } }])
  expect(it.core.tombstones.size).toBe(1)

  it.churn(30)

  expect(it.record()?.override).toEqual(DRAIN)
})

test('many drained tombstones displace their own oldest, and not those of others', () => {
  const it = setUp(4)
  const drained = (at: number) => ({
    ...endedRecord('cancelled', {}, WALL_MS + at),
    override: DRAIN,
  })
  it.churn(1)

  for (let at = 0; at < 10; at += 1) it.take(`d${at}`, drained(at))
  it.take('d0', drained(0))

  expect(Array.from(it.core.tombstones, ({ id }) => id)).toEqual(['i0', 'd7', 'd8', 'd9'])
})

test('a drained tombstone counts in the memory until its instance returns', () => {
  const it = setUp()
  const record = { ...endedRecord('evicted'), override: DRAIN }
  it.take('a', { ...record, content: null })
  expect(it.core.tombstones.heldBytes).toBeGreaterThan(0)

  it.take('a', record)
  it.register()

  expect(it.core.tombstones.heldBytes).toBe(0)
})
