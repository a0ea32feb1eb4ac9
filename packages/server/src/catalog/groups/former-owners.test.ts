import { LIMITS } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpGroup } from '../../testing/catalog/group-harness.ts'
import type { Operation } from '../engine.ts'
import { encodeJson } from '../engine/json-value.ts'
import { groupPartKey, groupSpecKey } from '../key-schema.ts'
import { LEFT } from './group-records.ts'

const SPEC = { source: { count: 6 }, debounceMs: 0, graceMs: 0 }

/** The worker `a` has all six shards, and a ttl of 5 s. `early` is a backup from before it joined. */
async function setUp() {
  const t = await setUpGroup({ debounceMs: 0 })
  const coordinator = t.coordinator('n1')
  const early = await backupOf(t.harness.engine)
  const a = await t.join('a')
  await t.pass(2_000, a)
  const restore = async (file?: typeof early) => {
    const restored = t.catalog.backups.restore(inPieces(file ?? (await backupOf(t.harness.engine))))
    await until('the backup is restored', async () => {
      await t.clock.advance(50)
      return t.catalog.backups.status().state === 'idle' || undefined
    })
    await restored
  }
  const stop = async () => {
    await coordinator[Symbol.asyncDispose]()
    await t.harness[Symbol.asyncDispose]()
  }
  const former = () => t.groups.formerOwners.assignmentsOf('g')
  return { ...t, a, early, restore, former, [Symbol.asyncDispose]: stop }
}

test('the shards of a worker that is cut off wait for its ttl, also if the backup does not know the worker', async () => {
  await using t = await setUp()
  await t.restore(t.early)
  const b = await t.join('b')
  await t.pass(10_500, b)
  expect(t.loads(b)).toEqual([0])
  expect(t.observer.countsOf(t.groups.get('g')).idle).toEqual({ awaiting_release: 6 })
  await t.pass(1_000, b)
  expect(t.loads(b)).toEqual([6])
})

test('a worker that confirms its stop at any node frees its own shards at once, and no others', async () => {
  await using t = await setUp()
  await using other = await t.harness.another('n2')
  const b = await t.join('b')
  await t.pass(1_000, t.a, b)
  const before = [...(t.assignmentOf(t.a)?.shards.keys() ?? [])]
  await t.restore(t.early)
  const c = await t.join('c')
  await t.pass(2_000, c)

  await other.catalog.groups.members.leave(t.a)

  await t.pass(500, c)
  expect([...(t.assignmentOf(c)?.shards.keys() ?? [])].sort()).toEqual(before.sort())
  expect(before).toHaveLength(3)
})

test('only the leave of a former owner is stored, and only for a while', async () => {
  await using t = await setUp()
  await t.restore(t.early)
  const acks = () => t.groups.get('g').acks.size
  await t.groups.members.leave({ ...t.a, inc: t.a.inc + 1 })
  expect(acks()).toBe(0)
  await t.groups.members.leave(t.a)
  expect([...t.groups.get('g').acks.values()]).toMatchObject([{ inc: t.a.inc, generation: LEFT }])
  await t.clock.advance(LIMITS.idempotencyKeptMs + 62_000)
  expect(acks()).toBe(0)
})

test('a standby that takes the name of the worker waits for it too', async () => {
  await using t = await setUp()
  await t.restore(t.early)
  const standby = await t.join('a')
  await t.pass(10_500, standby)
  expect(t.loads(standby)).toEqual([0])
  await t.pass(1_000, standby)
  expect(t.loads(standby)).toEqual([6])
})

test('a worker that keeps renewing its lease gets the time to give up on a frozen node', async () => {
  await using t = await setUp()
  await t.restore()
  const b = await t.join('b')
  await t.pass(64_000, b, t.a)
  expect(t.loads(b)).toEqual([0])
  await t.pass(2_000, b, t.a)
  expect(t.loads(b)).toEqual([6])
})

test('a plan for the group of the previous view does not end the wait', async () => {
  await using t = await setUp()
  const previous = t.groups.get('g')
  await t.restore(t.early)
  t.observer.planOf(previous)
  expect(t.former()).toHaveLength(1)
})

test('a worker that joins again with its old lease has stopped', async () => {
  await using t = await setUp()
  await t.restore()
  expect(t.former()).toHaveLength(1)
  await t.groups.members.join({ ...t.a, weight: 1, capacity: 6, labels: {} })
  expect(t.former()).toEqual([])
})

test('shards that the worker was still stopping are held too', async () => {
  await using t = await setUp()
  const b = await t.join('b')
  await t.pass(500, b)
  expect(t.assignmentOf(t.a)?.revoking.size).toBe(3)
  await t.restore(t.early)
  const c = await t.join('c')
  await t.pass(3_000, c)
  expect(t.loads(c)).toEqual([0])
})

test('a worker whose lease was revoked just before is still awaited, also after a second restore', async () => {
  await using t = await setUp()
  await t.catalog.leases.revoke(t.a.lease)
  await t.restore(t.early)
  await t.restore(t.early)
  expect(t.former()).toHaveLength(1)
  await t.clock.advance(11_000)
  expect(t.former()).toEqual([])
})

test('a worker that has confirmed its stop is not awaited', async () => {
  await using t = await setUp()
  await t.groups.members.leave(t.a)
  await t.restore(t.early)
  expect(t.former()).toEqual([])
})

test('a worker whose lease has expired is not awaited', async () => {
  await using t = await setUp()
  await until('the lease has expired', async () => {
    await t.clock.advance(100)
    return t.groups.get('g').members.size === 0 || undefined
  })
  expect(t.assignmentOf(t.a)).toBeDefined()
  await t.restore(t.early)
  expect(t.former()).toEqual([])
})

test('a group that the backup lacks waits for its old workers when it is created again', async () => {
  await using t = await setUp()
  await using empty = await setUpCatalog()
  await t.restore(await backupOf(empty.engine))
  expect(t.former()).toHaveLength(1)
  await t.groups.put('g', SPEC)
  expect(t.former()).toHaveLength(1)
})

test('a worker can confirm its stop while the restored content lacks its group', async () => {
  await using t = await setUp()
  await using empty = await setUpCatalog()
  await t.restore(await backupOf(empty.engine))

  await expect(t.groups.members.leave(t.a)).rejects.toMatchObject({ code: 'group_not_found' })

  expect([...t.groups.from('')]).toEqual([])
  expect(await t.groups.put('g', SPEC)).toMatchObject({ created: true })
  expect(t.former()).toEqual([])
})

test.for<[string, Operation]>([
  ['its settings have changed', { kind: 'put', key: groupSpecKey('g'), value: encodeJson(SPEC) }],
  ['a member has left', { kind: 'delete', key: groupPartKey('g', 'member', 'a') }],
])('a node that has only skipped changes of a group awaits nobody: %s', async ([, change]) => {
  await using t = await setUp()
  const before = t.groups.get('g')
  t.harness.engine.pauseWatches()
  await t.harness.engine.commit({ compares: [], then: [change] })
  t.harness.engine.compact()
  t.harness.engine.resumeWatches()
  await until('the view is new', async () => {
    await t.clock.advance(50)
    return t.groups.get('g') !== before || undefined
  })
  expect(t.former()).toEqual([])
})
