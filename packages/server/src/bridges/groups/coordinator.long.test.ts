import { silentLog, start } from '@rollcall/runtime'
import { collectGarbage } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { encodeJson } from '../../catalog/engine/json-value.ts'
import { failingOf, type GroupSpec } from '../../catalog/index.ts'
import { publicationOf } from '../../catalog/groups/publication.ts'
import { groupPublicationKey, groupSpecKey } from '../../catalog/key-schema.ts'
import { setUpGroup } from '../../testing/catalog/group-harness.ts'

test('six shards on two members are three and three; a third member takes one from each', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const [a, b] = [await t.join('a'), await t.join('b')]
  await t.pass(3_000, a, b)
  expect(t.loads(a, b)).toEqual([3, 3])
  const c = await t.join('c')
  await t.pass(2_000, a, b, c)
  expect(t.loads(a, b, c)).toEqual([2, 2, 2])
  const { recent = [] } = t.groups.get('g').published ?? {}
  expect(recent.reduce((moves, { revoked }) => moves + revoked, 0)).toBe(2)
})

test('the shards of a silent member are owned again within its ttl and three seconds', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const [a, b] = [await t.join('a'), await t.join('b')]
  await t.pass(3_000, a, b)
  await t.pass(4_000, b)
  expect(t.loads(b)).toEqual([3])
  await t.pass(4_000, b)
  expect(t.loads(b)).toEqual([6])
})

test('a member that leaves hands over its shards at once, and one that returns gets its own back', async () => {
  const t = await setUpGroup({ graceMs: 20_000, debounceMs: 0 })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const [a, b] = [await t.join('a'), await t.join('b')]
  await t.pass(3_000, a, b)
  const before = [...(t.assignmentOf(a)?.shards.keys() ?? [])]
  await t.pass(10_000, b)
  expect(t.loads(a, b)).toEqual([3, 3])
  const again = await t.join('a')
  await t.pass(2_000, again, b)
  expect([...(t.assignmentOf(again)?.shards.keys() ?? [])]).toEqual(before)
  await t.groups.members.leave(again)
  await t.pass(500, b)
  expect(t.loads(b)).toEqual([6])
})

test('a plan that could not be stored is repeated soon', async () => {
  const t = await setUpGroup({ debounceMs: 0 })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  await t.pass(2_000, a)
  const b = await t.join('b')
  t.harness.engine.breakWrites('The disk is full.')
  await t.clock.advance(1_000)
  t.harness.engine.mend()
  await t.pass(2_000, a, b)
  expect(t.loads(a, b)).toEqual([3, 3])
})

test('another node continues when the coordinator is gone', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await using other = await t.harness.another('n2')
  await using first = t.coordinator('n1')
  const a = await t.join('a')
  await t.pass(3_000, a)
  await using _second = t.coordinator('n2', other.catalog)
  await t.pass(2_000, a)
  await Promise.all([first[Symbol.asyncDispose](), t.clock.advance(0)])
  const b = await t.join('b')
  await t.pass(4_000, a, b)
  expect(t.loads(a, b)).toEqual([3, 3])
})

test('the shards of a service follow its instances, but none is removed while instances may be missing', async () => {
  const t = await setUpGroup({ source: { service: 'web' } })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  const { instances } = t
  for (const id of ['80', '81'])
    instances.register({ id }, { addresses: [`http://10.0.0.1:${id}`] })
  await t.pass(3_000, a)
  expect([...(t.assignmentOf(a)?.shards ?? [])]).toMatchObject([
    ['80', { payload: 'http://10.0.0.1:80' }],
    ['81', { payload: 'http://10.0.0.1:81' }],
  ])
  instances.plane.core.completeness.startOver(instances.plane.core.time.lastMs)
  instances.plane.cancel(instances.ref({ id: '80' }))
  await t.pass(3_000, a)
  expect(t.loads(a)).toEqual([2])
  instances.plane.core.completeness.complete()
  await t.pass(2_000, a)
  expect([...(t.assignmentOf(a)?.shards.keys() ?? [])]).toEqual(['81'])
})

test('each live machine of the Sentinel applications is a shard', async () => {
  const t = await setUpGroup({ source: { sentinel: '*' } })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const beat = (app: string, port: number) => {
    t.sentinel.beat({ app, ip: '10.0.0.1', port, hostname: 'h', appType: 0, version: '1.8.9' })
  }
  beat('shop', 8719)
  beat('cart', 8719)
  const a = await t.join('a')
  await t.pass(3_000, a)
  expect([...(t.assignmentOf(a)?.shards ?? [])]).toMatchObject([
    ['cart/10.0.0.1:8719', { payload: 'http://10.0.0.1:8719' }],
    ['shop/10.0.0.1:8719', {}],
  ])
})

type SetUp = Awaited<ReturnType<typeof setUpGroup>>

const counted = (count: number): GroupSpec => ({
  source: { count },
  debounceMs: 60_000,
  graceMs: 0,
})
const TOO_MANY = {
  code: 'limit_exceeded',
  details: { what: 'shards in all groups', limit: 500_000 },
}

/** Stores a group without any check, as a release without the limit did. */
async function store({ harness, clock }: SetUp, name: string, spec: GroupSpec): Promise<void> {
  const first = { generation: 0, recent: [] }
  await harness.engine.commit({
    compares: [],
    then: [
      { kind: 'put', key: groupSpecKey(name), value: encodeJson(spec) },
      { kind: 'put', key: groupPublicationKey(name), value: encodeJson(first) },
    ],
  })
  await clock.advance(0)
}

/** Adds groups with so many shards in all. They are not planned within a minute. */
async function fill(t: SetUp, shards: number): Promise<void> {
  for (let at = 0; at < shards; at += 20_000) {
    await store(t, `big${at}`, counted(Math.min(20_000, shards - at)))
  }
}

test('refuses counts, lists and new groups beyond the limit for all groups', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await fill(t, 499_992)
  const shards = ['a', 'b', 'c'].map((id) => ({ id }))
  const refusal = { ...TOO_MANY, details: { actual: 500_001 } }
  await expect(t.groups.put('g', counted(9))).rejects.toMatchObject(refusal)
  await expect(t.groups.put('h', { ...counted(0), source: { shards } })).rejects.toMatchObject(
    refusal,
  )
  await t.groups.put('g', counted(8))
  const ofService = { ...counted(0), source: { service: 'web' } }
  await expect(t.groups.put('h', ofService)).rejects.toMatchObject(TOO_MANY)
  await t.groups.delete('g')
  await expect(t.groups.put('h', counted(8))).resolves.toMatchObject({ created: true })
})

test('simultaneous writes stay within the limit, and those of one group count once', async () => {
  const t = await setUpGroup({ source: { count: 0 } })
  await using _harness = t.harness
  const names = Array.from({ length: 83 }, (_, at) => `big${Math.max(0, at - 1)}`)
  const ends = await Promise.allSettled(names.map((name) => t.groups.put(name, counted(20_000))))
  expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(26)
  expect([...t.groups.from('big')].filter(([name]) => name !== 'g')).toHaveLength(25)
})

test('stored groups beyond the limit keep running, and may change without growing', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await fill(t, 600_000)
  await store(t, 'g', { source: { service: 'web' }, debounceMs: 0, graceMs: 0 })
  const { instances } = t
  const { completeness, time } = instances.plane.core
  completeness.startOver(time.lastMs)
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  await t.pass(3_000, a)
  for (const id of ['1', '2']) instances.register({ id })
  completeness.complete()
  await t.pass(1_000, a)
  expect(t.loads(a)).toEqual([2])
  for (const id of ['1', '2']) instances.plane.cancel(instances.ref({ id }))
  await t.pass(1_000, a)
  expect(t.loads(a)).toEqual([0])
  for (const id of ['3', '4', '5']) instances.register({ id })
  await t.pass(1_000, a)
  expect(t.loads(a)).toEqual([2])

  await t.groups.put('big0', { ...counted(20_000), graceMs: 1 })
  await t.groups.put('big0', counted(19_000))
  await expect(t.groups.put('big0', counted(19_001))).rejects.toMatchObject(TOO_MANY)
})

async function addMachine({ catalog }: SetUp, hostname: string, site = 'x'): Promise<void> {
  await catalog.namespaces.create('', { name: 'shop', kind: 'leaf' }).catch(() => {})
  await catalog.resources.add({ type: 'machine', ns: 'shop' }, { properties: { hostname, site } })
}

test.each<[GroupSpec['source'], (t: SetUp, at: number) => unknown]>([
  [{ service: 'web' }, (t, at) => t.instances.register({ id: `i${at}` })],
  [{ machines: 'shop' }, (t, at) => addMachine(t, `m${at}`)],
  [
    { sentinel: '*' },
    (t, at) => {
      t.sentinel.beat({
        app: `a${at}`,
        ip: '10.0.0.1',
        port: 1,
        hostname: 'h',
        appType: 0,
        version: '1',
      })
    },
  ],
])('new shards of %j wait for room, and take it from other groups', async (source, add) => {
  const t = await setUpGroup({ source, debounceMs: 0 })
  await using _harness = t.harness
  await fill(t, 499_998)
  await using _sentinel = start(t.sentinel)
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  for (const at of [8, 9]) await add(t, at)
  await t.pass(3_000, a)
  const before = [...(t.assignmentOf(a)?.shards.keys() ?? [])]
  expect(before).toHaveLength(2)
  await expect(t.groups.put('h', counted(1))).rejects.toMatchObject(TOO_MANY)

  await add(t, 1)
  await t.instances.clock.advance(1_000)
  await t.pass(2_000, a)
  expect([...(t.assignmentOf(a)?.shards.keys() ?? [])]).toEqual(before)
  const counts = () => t.observer.countsOf(t.groups.get('g'))
  expect(counts()).toEqual({ total: 3, unassigned: 1, idle: { limit: 1 } })

  await t.groups.delete('big0')
  expect(counts().idle).toEqual({ pending: 1 })
  await t.pass(1_500, a)
  expect(t.loads(a)).toEqual([3])
})

test('groups of the same machines label them by their own affinity', async () => {
  const t = await setUpGroup({ source: { machines: 'shop' }, affinity: 'site' })
  await using _harness = t.harness
  await addMachine(t, 'm1', 'east')
  await t.groups.put('h', { ...counted(0), source: { machines: 'shop' } })
  await t.join('a', { labels: { site: 'west' } })
  expect(t.observer.countsOf(t.groups.get('h')).total).toBe(1)
  expect(t.observer.countsOf(t.groups.get('g')).idle).toEqual({ affinity: 1 })
})

test('keeps the numbers of all groups that were shown, but only the last plan', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  await t.groups.put('h', counted(2))
  const plan = new WeakRef(t.observer.planOf(t.groups.get('g')).unassigned)
  const counts = t.observer.countsOf(t.groups.get('g'))
  t.observer.countsOf(t.groups.get('h'))
  await collectGarbage()
  expect(plan.deref()).toBeUndefined()
  expect(t.observer.countsOf(t.groups.get('g'))).toBe(counts)
})

test('a node with an old view refuses the checkpoint of a member that has lost the shard', async () => {
  const t = await setUpGroup({ source: { count: 1 } })
  await using _harness = t.harness
  const a = await t.join('a')
  const group = t.groups.get('g')
  const publication = { ...t.observer.planOf(group), atMs: 0, desired: undefined }
  await t.groups.publish('g', publication)
  const token = t.assignmentOf(a)?.shards.get('0')?.token ?? 0
  const save = (text: string) =>
    t.groups.saveCheckpoint({ ...a, shard: '0', token, data: Buffer.from(text) })
  await save('in time')

  t.harness.engine.pauseWatches()
  const taken = { ...publication, changed: new Map([['a', undefined]]) }
  await t.harness.engine.commit(publicationOf('g', group, taken))
  const late = save('too late')
  await t.clock.advance(0)
  expect(t.loads(a)).toEqual([1])
  t.harness.engine.resumeWatches()

  await expect(late).rejects.toMatchObject({ code: 'not_holder' })
  expect(group.checkpoints.get('0')).toMatchObject({ token, dataBase64: btoa('in time') })
})

test('a node with an old view refuses the checkpoint of a shard that was released since', async () => {
  const t = await setUpGroup({ source: { count: 1 }, debounceMs: 0 })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  await t.pass(1_500)
  const token = t.assignmentOf(a)?.shards.get('0')?.token ?? 0
  await t.groups.members.edit(a, { state: 'disabled' })
  await t.pass(300)

  t.harness.engine.pauseWatches()
  await t.groups.reports.acknowledge(a, t.assignmentOf(a)?.generation ?? 0)
  const late = t.groups.saveCheckpoint({ ...a, shard: '0', token, data: Buffer.from('late') })
  await t.clock.advance(0)
  t.harness.engine.resumeWatches()
  await expect(late).rejects.toMatchObject({ code: 'not_holder' })
})

test('the shards of an evicted member wait while its lease is renewed', async () => {
  const t = await setUpGroup({ debounceMs: 0 })
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const a = await t.join('a')
  await t.pass(1_500)
  await t.groups.members.evict({ id: a.lease, ttlMs: 5_000 })
  const b = await t.join('b')
  for (let second = 0; second < 8; second += 1) {
    await t.catalog.leases.keepAlive([a.lease])
    await t.pass(1_000, b)
  }
  await t.catalog.leases.revoke(a.lease)
  await t.pass(5_500, b)
  expect(t.loads(b)).toEqual([0])
  await t.pass(1_000, b)
  expect(t.loads(b)).toEqual([6])
})

test('a node whose view still has the shards of an earlier membership stores a report', async () => {
  const t = await setUpGroup()
  await using _harness = t.harness
  const group = t.groups.get('g')
  const publication = () => ({ ...t.observer.planOf(group), atMs: 0, desired: undefined })
  const first = await t.join('a')
  await t.groups.publish('g', publication())
  await t.groups.members.leave(first)
  const again = await t.join('a')

  t.harness.engine.pauseWatches()
  await t.harness.engine.commit(publicationOf('g', group, publication()))
  const reported = t.groups.reports.report(again, { sequence: 1, generation: 2, stopping: [] })
  await t.clock.advance(0)
  t.harness.engine.resumeWatches()
  await reported
  await t.clock.advance(0)
  expect(group.acks.get('a')).toMatchObject({ inc: again.inc, generation: 2 })
})

test('a node counts the failing shards, and logs each new one', async () => {
  const lines: unknown[] = []
  const write = (facts: object, message: string) => void lines.push([message, facts])
  const t = await setUpGroup({}, { ...silentLog, warn: write, info: write })
  await using _harness = t.harness
  const a = await t.join('a')
  const report = async (sequence: number, ...shards: string[]) => {
    const failures = shards.map((shard) => ({ shard, error: 'No.' }))
    await t.groups.reports.report(a, { sequence, generation: 0, stopping: [], failures })
    await t.clock.advance(0)
    return [failingOf(t.groups.get('g')), ...lines.splice(0)]
  }
  lines.length = 0
  const at = { group: 'g', member: 'a' }
  const fails = (shard: string) => ['the work on a shard fails', { ...at, shard, reason: 'No.' }]
  expect(await report(1, '0')).toEqual([1, fails('0')])
  expect(await report(2, '0', '1')).toEqual([2, fails('1')])
  expect(await report(3)).toEqual([0, ['a worker has no failing shards any more', at]])
})

test('the desired number falls when fewer members were enough for the cooldown', async () => {
  const elastic = { shardsPerMember: 3, min: 1, max: 9, cooldownMs: 5_000 }
  const spec = { source: { count: 12 }, debounceMs: 0, graceMs: 0, elastic }
  const t = await setUpGroup(spec)
  await using _harness = t.harness
  await using _coordinator = t.coordinator('n1')
  const desired = () => t.groups.get('g').published?.desired?.members
  await t.pass(8_000)
  await t.groups.put('g', { ...spec, source: { count: 5 } })
  await t.pass(4_500)
  expect(desired()).toBe(4)
  await t.pass(1_000)
  expect(desired()).toBe(2)
})
