import { silentLog, type Logger } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import { backupOf, restoreFile } from '../../testing/catalog/backup-files.ts'
import { drawRecordId, recordKey } from './record-format.ts'
import { noise, setUp } from './testing/set-up.ts'

const HOUR_MS = 3_600_000

test('deletes changes after their age', async () => {
  await using t = await setUp({ resourceHistory: { maxAgeMs: 2 * HOUR_MS, maxBytes: 1e6 } })
  await t.add('old')
  await t.clock.advance(1.5 * HOUR_MS)
  await t.add('new')
  expect(await t.texts()).toHaveLength(2)

  await t.clock.advance(HOUR_MS)

  expect([await t.texts(), (await t.storedKeys()).length]).toEqual([['added machine new'], 2])
})

test.each([
  { resourceHistory: { maxAgeMs: 1e9, maxBytes: 100_000 } },
  { memoryLimitBytes: 3_333_000 },
])('with %j, deletes the oldest records, and marks a change that has lost some', async (limits) => {
  await using t = await setUp(limits)
  await t.add('first', { note: noise(20_000) })
  for (let n = 1; n <= 9; n += 1) await t.add(`m${n}`, { note: noise(20_000) }, { change: 'many' })

  const [change, ...others] = await t.list()

  expect([change?.hasGap, others]).toEqual([true, []])
  expect(change?.edits.map(({ key }) => key).join(' ')).toMatch(/^(m4 )?m5 m6 m7 m8 m9$/)
})

test('gives way when the engine nears its quota, and records again when there is room', async () => {
  const warn = vi.fn<Logger['warn']>()
  await using t = await setUp({ log: { ...silentLog, warn } })
  const status = t.engine.status()
  const leave = (freeBytes: number) =>
    vi.spyOn(t.engine, 'status').mockReturnValue({ ...status, freeBytes })
  for (let n = 1; n <= 9; n += 1) await t.add(`m${n}`)

  await t.clock.advance(HOUR_MS / 4)
  expect(warn).not.toHaveBeenCalled()

  leave(64_000)
  await t.clock.advance(HOUR_MS / 4)
  expect(await t.texts()).toEqual(['added machine m9', 'added machine m8'])
  expect(warn.mock.calls).toMatchObject([[{ maxBytes: 4_000 }, expect.stringContaining('quota')]])

  leave(0)
  await t.clock.advance(HOUR_MS / 4)
  await t.add('unrecorded')
  await t.clock.advance(HOUR_MS / 4)
  expect([await t.storedKeys(), t.history.heldBytes]).toEqual([[], 0])

  leave(1e9)
  await t.add('later')
  expect(await t.texts()).toEqual(['added machine later'])
})

test('counts the memory of the summaries, and not that of the values', async () => {
  await using t = await setUp()

  await t.add('web-1', { note: noise(20_000) })

  expect(t.history.heldBytes).toBeGreaterThan(1_024)
  expect(t.history.heldBytes).toBeLessThan(2_048)
})

test('a node without a history records nothing, and deletes what a backup brings', async () => {
  await using source = await setUp()
  await source.add('web-1')
  await using t = await setUp({ resourceHistory: { maxAgeMs: 1e9, maxBytes: 0 } })

  await restoreFile(t.engine, await backupOf(source.engine))
  await t.clock.advance(1_000)
  await t.add('web-2')

  expect(await t.storedKeys()).toEqual([])
  expect(await t.history.list({ limit: 1 })).toMatchObject({ changes: [], isRecording: false })
})

test('parts without a head are hidden, and deleted once no commit can confirm them', async () => {
  await using t = await setUp()
  await t.clock.advance(HOUR_MS / 12)
  const key = recordKey(
    drawRecordId(t.clock.wallMs(), () => 0),
    0,
  )
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key, value: Buffer.from('{}\n') }] })

  await t.clock.advance(HOUR_MS / 10)
  expect([await t.list(), await t.storedKeys()]).toEqual([[], [key]])
  await t.clock.advance(HOUR_MS / 6)
  expect(await t.storedKeys()).toEqual([])
})
