import { writeFileSync } from 'node:fs'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { liveRecord } from '../../testing/instances/replication-harness.ts'
import { storedOf } from './table-lines.ts'
import { settled, setUp } from './testing/set-up.ts'
import { web } from './testing/started-node.ts'
import { never } from './testing/stopped-node.ts'

/** The journal fits into a tenth of this limit, and the snapshot does not. */
const LIMIT_BYTES = 500_000

/** A disk with all kinds of files: a snapshot, its later facts, its tombstones and a journal. */
async function setUpDisk() {
  const { node, clock, path } = setUp()
  const before = node()
  await before.load()
  const facts = { statusReason: 'a later fact', metadata: { large: 'x'.repeat(1_000) } }
  for (let n = 0; n < 60; n += 1) before.register(`i${n}`, 'web', facts)
  before.plane.cancel({ ...web, id: 'i0' })
  await before.stop()
  before.plane.cancel({ ...web, id: 'i1' })
  for (let n = 45; n < 70; n += 1) before.register(`i${n}`, 'web', { ...facts, version: '2' })
  before.plane.core.memory.peerCount = 2
  await before.append()
  const start = async (memoryLimitBytes: number, received: number, beforeFill = () => {}) => {
    const after = node({ memoryLimitBytes })
    const { memory, table } = after.plane.core
    await settled(clock, after.warmStart.read(never))
    for (let n = 0; n < received; n += 1) memory.diskCache?.received(liveRecord())
    const cached = memory.diskCache?.instances?.length
    beforeFill()
    const tally = await settled(clock, after.warmStart.fill(never))
    const records = new Map(Array.from(table.entries(), (entry) => [entry.id, storedOf(entry)]))
    return { after, cached, result: { tally, records, peerCount: memory.peerCount } }
  }
  return { start, path }
}

test.for([
  ['its peers send many contents', LIMIT_BYTES, 45],
  ['its journal does not fit beside its snapshot', LIMIT_BYTES / 2, 0],
] as const)(
  'a node loads the same records without its cache if %s',
  async ([, limit, received]) => {
    const { start } = await setUpDisk()
    const { result: expected } = await start(Infinity, 0)
    const { after, cached, result } = await start(limit, received)
    expect(cached).toBeUndefined()
    expect(result).toEqual(expected)
    expect(result).toMatchObject({ tally: { loaded: 70 }, peerCount: 2 })
    expect(after.lines.filter((line) => line.includes('read the warm-start file'))).toHaveLength(1)
  },
)

test.for([
  ['its peers send few contents', LIMIT_BYTES, 30],
  ['its files are small', 10 * LIMIT_BYTES, 1_000],
] as const)('a node reads its files only once if %s', async ([, limit, received]) => {
  const { after, cached } = await (await setUpDisk()).start(limit, received)
  expect(cached).toBe(70)
  expect(after.lines.join()).not.toContain('again')
})

test('a snapshot that is damaged between two reads costs no later change', async () => {
  const { start, path } = await setUpDisk()
  const { after } = await start(LIMIT_BYTES, 45, () => writeFileSync(path(), 'damaged'))
  after.register('later')
  await after.append()
  expect((await start(Infinity, 0)).after.ids()).toEqual(['later'])
})

test('loads a thousand instances at a time, and tells the plane how long the node was down', async () => {
  const { node, clock } = setUp()
  const before = node()
  for (let n = 0; n < 1_001; n += 1) before.register(`i${n}`)
  await before.stop()
  await clock.advance(3_600_000)
  const after = node({ limits: { instancesMax: 900 } })
  const load = vi.spyOn(after.plane, 'load')

  expect(await after.load()).toMatchObject({ loaded: 900, leftOut: 101 })
  const steps = load.mock.calls.map(([step, downMs = 0]) => ({
    count: [...step].length,
    hours: Math.round(downMs / 3_600_000),
  }))
  expect(steps).toEqual([1_000, 1].map((count) => ({ count, hours: 1 })))
})

test('a node whose clock has gone back continues after the stamps on its disk', async () => {
  const { node, clock } = setUp()
  await clock.advance(3_600_000)
  const before = node()
  before.register('a')
  await before.stop()
  const earlier = new FakeClock()
  const after = node({ clock: earlier })

  await settled(earlier, after.warmStart.read(never))
  expect(after.plane.core.stamps.last).toBeGreaterThan(before.plane.core.stamps.last)
})

test.for([
  { ids: 100, cached: 100 },
  { ids: 200, cached: undefined },
])('a long journal is cached if its last versions fit: %j', async ({ ids, cached }) => {
  const { node, clock } = setUp()
  const before = node()
  await before.load()
  for (const large of ['x', 'y', 'z'].map((letter) => letter.repeat(1_000))) {
    for (let n = 0; n < ids; n += 1) before.register(`i${n}`, 'web', { metadata: { large } })
    await before.append()
  }
  const after = node({ memoryLimitBytes: LIMIT_BYTES })

  await settled(clock, after.warmStart.read(never))
  expect(after.plane.core.memory.diskCache?.instances?.length).toBe(cached)
  expect(await settled(clock, after.warmStart.fill(never))).toMatchObject({ loaded: ids })
})
