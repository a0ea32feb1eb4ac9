import { expect, test } from 'vitest'
import { RECORD_BYTES, sizeOfKey, type KeyStep, type TxnOperation } from '../catalog/index.ts'
import * as costs from './costs.ts'
import { bytesOf, observe, setUpNode } from './testing/set-up.ts'

const { FREE } = costs
const WEB = { env: 'default', service: 'web' }
const FACTS = { addresses: ['http://10.0.0.1:80'] }
const ONE_WRITE = { writes: 1 }
const NEW_INSTANCE = { writes: 1, instances: 1 }
const SIZE = sizeOfKey('a', bytesOf('v'))
const content = (text: string) => ({ value: bytesOf(text), flags: '0' })
const keys = (writes: number, ...branches: Record<string, number>[]) => ({
  writes,
  keyBytes: branches.map((branch) => new Map(Object.entries(branch))),
})

/** The charge recognizes `FREE` by its identity, which `toEqual` would not compare. */
const named = (cost: costs.Cost) => (cost === FREE ? 'free' : cost)

test('leases, sessions and searches need room in the share of their principal', () => {
  expect(costs.NEW_LEASE).toEqual({ writes: 1, adds: { leases: 1 } })
  expect(costs.NEW_SESSION).toEqual({ writes: 1, adds: { sessions: 1 } })
  expect(costs.SEARCH).toEqual({ writes: 0, isUnrated: true, adds: { searches: 1 } })
  expect([FREE, costs.REMOVAL, costs.ONE_WRITE]).toEqual([{ writes: 0 }, { writes: 0 }, ONE_WRITE])
  expect(costs.growthOfLease()).toBe('leases')
})

test('a list costs a write for each item, and nothing if it is empty', () => {
  expect([0, 2].map((count) => named(costs.costOfCount(count)))).toEqual(['free', { writes: 2 }])
})

test('only a candidate that is not in the queue yet costs a write', () => {
  const queues = { queue: () => [{ candidate: 'a' }, { candidate: 'b' }] as never }
  const costOf = (candidate: string) => costs.costOfCandidacy(queues, { name: 'pay', candidate })
  expect(['b', 'c'].map((one) => named(costOf(one)))).toEqual(['free', ONE_WRITE])
})

test('a connection pays for its new instances, and needs room only for the increase', async () => {
  await using t = await setUpNode()
  const connection = { answers: () => Promise.resolve(true), onClose() {} }
  const holding = (ids: string) => {
    return { ...WEB, connection, instances: ids.split(' ').map((id) => ({ id, facts: FACTS })) }
  }
  await t.planes.connected.register(holding('a b c'))
  const costOf = (ids: string) => named(costs.costOfConnected(t.planes, holding(ids)))
  expect(['a b', 'a b c x', 'a b x y', 'x'].map(costOf)).toEqual([
    'free',
    NEW_INSTANCE,
    { writes: 2, instances: 1 },
    { writes: 1, instances: 0 },
  ])
})

test('the cost of a report fails if the plane cannot tell whether its machine exists', async () => {
  await using t = await setUpNode()
  observe(t.planes.limits.instances, 'has', () => {
    throw new Error('a bug')
  })
  const report = { oldHostname: 'a', newHostname: 'a' } as Parameters<typeof costs.costOfReport>[1]
  expect(() => costs.costOfReport(t.planes, report)).toThrow('a bug')
})

test('a checkpoint needs room for its bytes, and the rate never refuses it', async () => {
  await using t = await setUpNode()
  const request = { group: 'g', member: 'w', inc: 1, shard: '0', token: 1, data: bytesOf('abc') }
  expect(costs.costOfCheckpoint(t.planes, request)).toEqual({
    writes: 0,
    isUnrated: true,
    adds: { coordinationBytes: RECORD_BYTES + 4 },
  })
})

test('a transaction costs the writes of its costlier branch, and the bytes of each', async () => {
  await using t = await setUpNode()
  await t.planes.catalog.kv.put('a', bytesOf('v'))
  const costOf = (then: TxnOperation[], otherwise: TxnOperation[] = []) =>
    named(costs.costOfTxn(t.planes, { compares: [], then, otherwise }))
  const put = (key: string) => ({ put: { key, value: bytesOf('v') } })
  const [get, remove] = [{ get: { key: 'a' } }, { delete: { key: 'a' } }]

  expect(costOf([get, remove])).toBe('free')
  expect(costOf([get, put('b'), remove])).toEqual(keys(1, { b: SIZE, a: -SIZE }))
  expect(costOf([put('a')], [put('b'), put('c')])).toEqual(keys(2, { a: 0 }, { b: SIZE, c: SIZE }))
})

const acquire = (key: string, text: string, session = 'holder') =>
  ({ kind: 'acquire', key, session, ...content(text) }) as const

test.for<readonly [string, readonly KeyStep[], unknown, string | undefined]>([
  ['a read', [{ kind: 'get', key: 'a' }], 'free', undefined],
  ['a release', [{ ...acquire('a', 'v'.repeat(2_000)), kind: 'release' }], 'free', undefined],
  ['a repeated acquire', [acquire('a', 'v')], 'free', undefined],
  ['an acquire with another value', [acquire('a', 'vv')], keys(1, { a: 1 }), undefined],
  ['a takeover', [acquire('a', 'v', 'next')], keys(1, { a: 0 }), undefined],
  ['a new lock', [acquire('b', 'v')], keys(1, { b: SIZE }), 'data'],
  ['the longest lock', [acquire('a', 'v'.repeat(1_024))], keys(1, { a: 1_023 }), undefined],
  ['a value that is no lock', [acquire('a', 'v'.repeat(1_025))], keys(1, { a: 1_024 }), 'data'],
  [
    'a put and a deletion',
    [
      { kind: 'delete', key: 'a' },
      { kind: 'put', key: 'b', ...content('v') },
    ],
    keys(1, { a: -SIZE, b: SIZE }),
    'data',
  ],
])('steps on a held key have their cost and their growth: %s', async ([, given, cost, growth]) => {
  await using t = await setUpNode()
  const { sessions, marked } = t.planes.catalog
  const { id } = await sessions.create({
    ttlMs: 60_000,
    note: '',
    atEnd: 'release',
    lockDelayMs: 0,
  })
  await marked.apply([acquire('a', 'v', id)])
  const steps = given.map((step) =>
    'session' in step && step.session === 'holder' ? { ...step, session: id } : step,
  )
  expect(named(costs.costOfSteps(t.planes, steps))).toEqual(cost)
  expect(costs.growthOfSteps(t.planes, steps)).toBe(growth)
})

test('only a new definition needs room, and is rated only if its instance is new too', async () => {
  await using t = await setUpNode()
  const body = { ...FACTS, persistent: true }
  await t.persistent.register({ ref: { ...WEB, id: 'defined' }, body, from: undefined })
  t.register({ id: 'ordinary' })
  const costOf = (id: string) => named(costs.costOfDefinition(t.planes, { ref: { ...WEB, id } }))
  const adds = { persistentInstances: 1 }
  expect(['defined', 'ordinary', 'new'].map(costOf)).toEqual([
    'free',
    { writes: 0, isUnrated: true, adds },
    { ...NEW_INSTANCE, isUnrated: false, adds },
  ])
})
