import { expect, test } from 'vitest'
import type { GroupSpec } from '../../catalog/index.ts'
import { setUpGroup } from '../../testing/catalog/group-harness.ts'
import { recordingLog } from '../../testing/index.ts'

const SETTLE_MS = 2_500
const WEEK_MS = 7 * 86_400_000

/** A worker has saved a checkpoint for each shard. The service `web` has two instances. */
async function setUp(source: GroupSpec['source']) {
  const { log, lines } = recordingLog()
  const t = await setUpGroup({ source }, log)
  const coordinator = t.coordinator('n1')
  await t.pass(1_500)
  const worker = await t.join('a')
  for (const id of ['a', 'b']) t.instances.register({ id })
  await t.pass(SETTLE_MS, worker)
  for (const [shard, { token }] of t.assignmentOf(worker)?.shards ?? []) {
    await t.groups.saveCheckpoint({ ...worker, shard, token, data: Buffer.from('x') })
  }
  const logged = async () => {
    await t.pass(SETTLE_MS, worker)
    return lines.filter((line) => line.includes('deleted checkpoints'))
  }
  return {
    ...t,
    logged,
    async [Symbol.asyncDispose]() {
      for (const part of [coordinator, t.harness]) await part[Symbol.asyncDispose]()
    },
  }
}

const line = (count: number, text: string): unknown =>
  expect.stringMatching(`^info: .*"group":"g","count":${count},"reason":.*${text}`)

test('logs the checkpoints that a lower count deletes', async () => {
  await using t = await setUp({ count: 6 })
  expect(await t.logged()).toEqual([])
  await t.groups.put('g', { source: { count: 2 }, debounceMs: 1_000, graceMs: 0 })
  expect(await t.logged()).toEqual([line(4, 'count or list')])
})

test('logs the checkpoint of a cancelled instance, and that of an expired one when it ends', async () => {
  await using t = await setUp({ service: 'web' })
  t.instances.plane.cancel(t.instances.ref({ id: 'a' }))
  expect(await t.logged()).toEqual([line(1, 'deregistered')])
  t.instances.run(95_000)
  expect(await t.logged()).toHaveLength(1)
  t.skip(WEEK_MS)
  expect(await t.logged()).toEqual([expect.any(String), line(1, 'absent for too long')])
})
