import { expect, test } from 'vitest'
import { EVERY_APP } from '../../bridges/index.ts'
import { RECORD_BYTES, type ShardSource } from '../../catalog/index.ts'
import { grantShards } from '../../testing/catalog/grant-shards.ts'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { bytesOf, type Right, type TestNode } from '../testing/set-up.ts'

const value = bytesOf('v')
const READ = 'read coordination pay'
const WRITE = 'write coordination pay'
const ONE_RECORD = { writes: 1, coordinationBytes: RECORD_BYTES, memory: 'leases' } as const
const lineOf = (id: string) => [{ name: 'pay', id }]
const specOf = (source: ShardSource) => ({ source, debounceMs: 0, graceMs: 1_000 })

interface Leases {
  readonly own: number
  readonly foreign: number
}

async function scene(t: TestNode): Promise<Cases> {
  const grant = async (owner: string) =>
    (await t.planes.catalog.leases.grant({ ttlMs: 60_000, owner })).id
  const leases = { own: await grant('team'), foreign: await grant('other') }
  const [leaders, locks] = [await queue(t, 'leaders', leases), await queue(t, 'locks', leases)]
  const inPart = (part: string, cases: object) =>
    Object.fromEntries(Object.entries(cases).map(([name, all]) => [`catalog.${part}.${name}`, all]))
  const free = { name: 'pay-free', candidate: 'new', lease: leases.own, value }
  const entered = { audit: [{ name: 'pay-free', id: 'new' }], cost: ONE_RECORD }
  return {
    ...inPart('leaders', leaders.cases),
    ...inPart('locks', locks.cases),
    'catalog.leaders.proclaim': {
      args: [{ ...leaders.place, value: bytesOf('other') }],
      needs: WRITE,
      audit: lineOf('first'),
      cost: ONE_RECORD,
    },
    'catalog.locks.enterIfFree': [
      { ...entered, args: [{ ...free, lease: leases.foreign }], as: WRITE, fails: 'lease_lost' },
      { ...entered, args: [free], needs: 'write coordination pay-free' },
      { args: [{ ...locks.place, value }], as: WRITE, audit: lineOf('first') },
    ],
    'catalog.locks.held': { args: ['pay'], needs: READ },
    ...(await groups(t, leases)),
  }
}

/** Elections and locks are the same kind of queue. */
async function queue({ planes }: TestNode, use: 'leaders' | 'locks', { own, foreign }: Leases) {
  const first = { name: 'pay', candidate: 'first', lease: own, value }
  const { token } = await planes.catalog[use].enter(first)
  await planes.catalog[use].enter({ ...first, candidate: 'second' })
  await planes.catalog[use].enter({ ...first, name: 'pub' })
  const place = { ...first, token }
  const entered = { needs: WRITE, audit: lineOf('new'), cost: ONE_RECORD } as const
  const cases = {
    enter: [
      { ...entered, args: [{ ...first, candidate: 'new', lease: foreign }], fails: 'lease_lost' },
      // A candidate that waits repeats its request, and no limit may cost it its place.
      { args: [first], needs: WRITE, audit: lineOf('first') },
      { ...entered, args: [{ ...first, candidate: 'new' }] },
    ] satisfies Cases['catalog.locks.enter'],
    leave: { args: [place], needs: WRITE, audit: lineOf('first'), cost: 'removal' },
    first: { args: ['pay'], needs: READ },
    queue: { args: ['pay'], needs: READ },
    subscribe: { args: ['pay', () => {}], needs: READ },
    position: { args: [place], needs: READ },
    isWaiting: { args: [place], needs: READ },
    list: {
      args: [{ namePrefix: 'p', after: '', limit: 9 }],
      needs: 'read coordination any p',
      as: READ,
      returns: { queues: [{ name: 'pay' }] },
    },
  }
  return { place, cases }
}

/** The shards of a group show the ids and addresses of its source, so the source needs a right too. */
const SOURCES: readonly (readonly [ShardSource, Right])[] = [
  [{ service: 'web' }, 'read services web in default'],
  [{ service: 'web', env: 'test' }, 'read services web in test'],
  [{ machines: 'pool' }, 'read namespaces all pool'],
  [{ sentinel: 'shop' }, 'read services shop in infra.sentinel'],
  [{ sentinel: EVERY_APP }, 'read services all in infra.sentinel'],
]

/** `pay` has two shards, and `pay-db` has the instances of `db`. Each has one worker. */
async function groups(t: TestNode, { own, foreign }: Leases): Promise<Cases> {
  const { groups: plane } = t.planes.catalog
  const worker = { member: 'w', lease: own, weight: 1, capacity: 9, labels: {} }
  const create = async (group: string, source: ShardSource) => {
    await plane.put(group, specOf(source))
    return { group, member: 'w', inc: (await plane.members.join({ ...worker, group })).inc }
  }
  const [member, ofDb] = [
    await create('pay', { count: 2 }),
    await create('pay-db', { service: 'db' }),
  ]
  await plane.put('pub', specOf({ count: 1 }))
  const token = (await grantShards(t, 'pay')) ?? 0
  const generation = 1
  const ofSource = ['read coordination pay-db', 'read services db in default'] as const
  const joining = { ...worker, group: 'pay', member: 'new' }
  const joined = { needs: WRITE, audit: lineOf('new'), cost: ONE_RECORD } as const
  const created = { audit: [{ name: 'new' }], cost: { ...ONE_RECORD, groups: 1, shards: 1 } }
  const put = {
    needs: WRITE,
    audit: [{ name: 'pay' }],
    cost: { ...ONE_RECORD, shards: 3 },
  } as const
  return {
    'catalog.groups.put': [
      // The checkpoints of the old source would outlive the change.
      { args: ['pay-db', specOf({ count: 1 })], as: WRITE, lacks: ofSource[1] },
      { ...put, args: ['pay', specOf({ count: 5 })] },
      ...SOURCES.map(([source, right]) => ({
        ...created,
        args: ['new', specOf(source)] as const,
        needs: ['write coordination new', right] as const,
      })),
    ],
    'catalog.groups.delete': {
      args: ['pub'],
      needs: 'write coordination pub',
      audit: [{ name: 'pub' }],
      cost: 'removal',
    },
    'catalog.groups.get': [
      { args: ['pay'], needs: READ, returns: { name: 'pay' } },
      { args: ['pay-db'], needs: ofSource },
    ],
    'catalog.groups.from': [
      { args: [''], needs: 'read coordination any', as: READ, returns: [['pay', {}]] },
      { args: [''], as: ofSource, returns: [['pay-db', {}]] },
    ],
    'catalog.groups.drainsOf': { args: ['pay'], needs: READ },
    'catalog.groups.subscribe': { args: ['pay', () => {}], needs: READ },
    'catalog.groups.saveCheckpoint': {
      args: [{ ...member, shard: '0', token, data: bytesOf('abc') }],
      needs: WRITE,
      cost: { writes: 0, isUnrated: true, coordinationBytes: RECORD_BYTES + 4 },
    },
    'catalog.groups.deleteCheckpoint': {
      args: ['pay', '0'],
      needs: WRITE,
      audit: lineOf('0'),
      cost: 'removal',
    },
    'catalog.groups.members.join': [
      { args: [{ ...joining, group: 'pay-db' }], as: WRITE, lacks: ofSource[1] },
      { ...joined, args: [{ ...joining, lease: foreign }], fails: 'lease_lost' },
      { ...joined, args: [joining] },
    ],
    'catalog.groups.members.edit': { ...joined, args: [member, { weight: 2 }], audit: lineOf('w') },
    'catalog.groups.members.leave': {
      args: [member],
      needs: WRITE,
      audit: lineOf('w'),
      cost: 'removal',
    },
    'catalog.groups.members.assignmentAfter': [
      { args: [member, 0], needs: READ, returns: { generation } },
      { args: [ofDb, 0], needs: ofSource },
    ],
    'catalog.groups.reports.acknowledge': { args: [member, generation], needs: WRITE },
    'catalog.groups.reports.report': {
      args: [member, { sequence: 1, generation, stopping: [] }],
      needs: WRITE,
    },
  }
}

test.for(rowsAbout('coordination'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)
