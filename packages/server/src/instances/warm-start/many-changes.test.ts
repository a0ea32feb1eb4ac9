import { SLICE_MS } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import type { LiveRecord } from '../record/record.ts'
import { summaryOf } from '../record/summary.ts'
import { instanceKeyOf } from '../table/entry.ts'
import { settled, setUp } from './testing/set-up.ts'

const COUNT = 1_100
const never = new AbortController().signal

async function setUpChanges() {
  const it = setUp()
  const before = it.node()
  await before.load()
  for (let n = 0; n < COUNT; n += 1) before.register(`i${n}`)
  return { ...it, before }
}

test('a slow append pauses, and includes the changes of its pauses', async () => {
  const { before, clock, node } = await setUpChanges()
  let nowMs = clock.monotonicMs()
  const slow = vi.spyOn(clock, 'monotonicMs').mockImplementation(() => (nowMs += SLICE_MS))
  const appending = before.append()
  slow.mockRestore()
  expect(before.warmStart.journal.isComplete).toBe(false)
  before.plane.cancel({ env: 'default', service: 'web', id: 'i0' })
  await settled(clock, appending)
  const after = node()
  await after.load()
  expect(after.ids()).toHaveLength(COUNT - 1)
})

test('one write takes all changes, even if they need several appends', async () => {
  const { before, node } = await setUpChanges()
  const metadata = { large: 'x'.repeat(3_000) }
  for (let n = 0; n < COUNT; n += 1) before.register(`large${n}`, 'web', { metadata })
  await before.append()
  const after = node()
  await after.load()
  expect(after.ids()).toHaveLength(2 * COUNT)
})

test('writes a new number of peers, although no instance has changed', async () => {
  const before = setUp().node()
  await before.load()
  before.plane.core.memory.peerCountChanges.notify()
  expect(before.warmStart.journal.isComplete).toBe(false)
  await before.append()
  expect(before.warmStart.journal.isComplete).toBe(true)
})

test('until the files are merged, their records are in the cache and not in the table', async () => {
  const { before, clock, node } = await setUpChanges()
  await before.stop()
  before.register('i1', 'web', { version: 'only in the journal' })
  await before.append()
  const after = node()
  const { memory } = after.plane.core
  await settled(clock, after.warmStart.read(never))
  const cached = [...before.plane.core.table.entries()].filter((entry) =>
    memory.diskCache?.expand(summaryOf(instanceKeyOf(entry), entry.record as LiveRecord)),
  )
  expect([cached.length, after.ids().length]).toEqual([COUNT, 0])
  await settled(clock, after.warmStart.fill(never))
  expect([memory.diskCache, after.ids().length]).toEqual([undefined, COUNT])
})
