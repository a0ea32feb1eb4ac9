import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { MINUTE_MS, setUp } from '../../testing/catalog/checkpoints.ts'

const WEEK_MS = 7 * 86_400_000

test('the last save of a machine that has disappeared waits for its return', async () => {
  await using t = await setUp({ service: 'web' })
  const a = await t.join('a')
  t.instances.register({ id: 'm' })
  await t.pass(300, a)
  const token = t.assignmentOf(a)?.shards.get('m')?.token ?? 0
  t.instances.run(2 * MINUTE_MS)
  await t.pass(300)
  expect(t.assignmentOf(a)?.revoking.has('m')).toBe(true)
  await t.groups.saveCheckpoint({ ...a, shard: 'm', token, data: Buffer.from('last') })
  await t.pass(300, a)
  await t.keptAfter(WEEK_MS - MINUTE_MS)

  t.instances.register({ id: 'm' })
  await t.pass(300, a)
  await t.keptAfter(WEEK_MS)
  expect(t.loads(a)).toEqual([1])
  expect(t.groups.get('g').checkpoints.get('m')?.dataBase64).toBe(btoa('last'))
})

test('a checkpoint that replaces another causes no new plan', async () => {
  await using t = await setUp({ count: 1 })
  const group = t.groups.get('g')
  const changes = [group.changes]
  for (const dataBase64 of ['AA==', 'AQ==']) {
    await t.store(['0'], { dataBase64 })
    await t.pass(100)
    changes.push(group.changes)
  }
  expect(group.checkpoints.get('0')?.dataBase64).toBe('AQ==')
  expect(changes.map((count) => count - group.changes)).toEqual([-1, 0, 0])
})

test('an idle group deletes the checkpoint after a week', async () => {
  for (const source of [{ service: 'web' }, { machines: 'pool' }, { sentinel: '*' }]) {
    await using t = await setUp(source)
    await t.catalog.machines.register('m', { status: 'dead' })
    await t.pass(1_500)
    await t.store(['m'])
    await t.keptAfter(0)
    const { changes } = t.groups.get('g')
    expect(await t.keptAfter(WEEK_MS - MINUTE_MS)).toEqual(['m'])
    expect(t.groups.get('g').changes).toBe(changes)
    expect(await t.keptAfter(MINUTE_MS)).toEqual([])
  }
})

test.each([{ count: 1 }, { shards: [{ id: '0' }] }])(
  'a change to %j deletes the checkpoints of other shards at once',
  async (source) => {
    await using t = await setUp({ service: 'web' })
    await t.store(['0', '1'])
    expect(await t.keptAfter(0)).toEqual(['0', '1'])
    await t.groups.put('g', { source, debounceMs: 0, graceMs: 0 })
    expect(await t.keptAfter(0)).toEqual(['0'])
  },
)

test('no checkpoint is deleted while instances may be missing', async () => {
  await using t = await setUp({ service: 'web' })
  const { completeness, time } = t.instances.plane.core
  await t.store(['m'])
  await t.keptAfter(0)
  completeness.startOver(time.lastMs)
  expect(await t.keptAfter(WEEK_MS)).toEqual(['m'])
  completeness.complete()
  expect(await t.keptAfter(0)).toEqual([])
})

test('restored checkpoints wait a new week for the heartbeats of their machines', async () => {
  await using t = await setUp({ sentinel: '*' })
  await t.store(['shop/10.0.0.1:8719'])
  await t.keptAfter(0)
  await t.keptAfter(WEEK_MS - MINUTE_MS)
  const restored = t.catalog.backups.restore(inPieces(await backupOf(t.harness.engine)))
  await until('the backup is restored', async () => {
    await t.clock.advance(50)
    return t.catalog.backups.status().state === 'idle' || undefined
  })
  await restored
  await t.pass(3_000)
  expect(await t.keptAfter(WEEK_MS - MINUTE_MS)).toHaveLength(1)
  expect(await t.keptAfter(MINUTE_MS)).toEqual([])
})

test('an idle group makes room within a minute when its principal needs it', async () => {
  await using t = await setUp({ service: 'web' })
  for (const shard of ['b', 'a', 'c']) await t.store([shard])
  await t.keptAfter(0)
  t.limits.spareCoordinationBytes = () => 512 * (1 - t.groups.get('g').checkpoints.size)
  expect(await t.keptAfter(MINUTE_MS)).toEqual(['c'])
})
