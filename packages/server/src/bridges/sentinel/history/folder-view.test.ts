import { writeFileSync } from 'node:fs'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { DayFolder, sumLine } from '../../../testing/protocols/day-folder.ts'
import { FolderView, type FolderViewOptions } from './folder-view.ts'

const HOUR = 3_600_000
const NOW = Date.parse('2026-12-24T00:30:00Z')

function setUp(folder: DayFolder, options: Partial<FolderViewOptions> = {}) {
  const clock = new FakeClock(NOW)
  const usual = { folder: folder.path, app: 'shop', sinceMs: HOUR, keeps: () => true }
  const view = new FolderView({ ...usual, onGrowth() {}, clock, ...options })
  const names = async () =>
    (await view.chart(() => true, 9)).resources.map(({ resource }) => resource)
  return { clock, view, names }
}

test('reads the newest files first, and stops when it is forgotten', async () => {
  using folder = new DayFolder()
  folder.add(NOW - HOUR, { resource: 'a' })
  folder.add(NOW, { resource: 'b' })
  writeFileSync(folder.fileOf(NOW, '9.ndjson'), sumLine(NOW, { resource: 'c' }))
  writeFileSync(folder.fileOf(NOW, '10.ndjson'), sumLine(NOW, { resource: 'd' }))
  const seen: string[] = []
  const { view } = setUp(folder, {
    keeps: (resource) => seen.push(resource) > 0,
    onGrowth() {
      if (seen.length === 3) view.stop.abort()
    },
  })
  await view.refresh()
  expect([seen, view.percentRead]).toEqual([['d', 'c', 'b'], 75])
})

test('waits for a turn of the event loop after a piece that took long', async () => {
  using folder = new DayFolder()
  writeFileSync(folder.fileOf(NOW), sumLine(NOW).repeat(1_500))
  let pieces = 0
  const { view, clock } = setUp(folder, {
    onGrowth() {
      pieces += 1
      clock.stall(5)
    },
  })
  const reading = view.refresh()
  await until('the view pauses', () => clock.pending || undefined)
  expect(pieces).toBe(1)
  await clock.advance(0)
  await reading
  expect(pieces).toBe(2)
})

test('frees the sums and the names that have left its range', async () => {
  using folder = new DayFolder()
  const old = Array.from({ length: 1_999 }, (_, at) => sumLine(NOW - HOUR, { resource: `r${at}` }))
  writeFileSync(folder.fileOf(NOW - HOUR), old.join(''))
  folder.add(NOW)
  const { view, clock, names } = setUp(folder)
  await view.refresh()
  expect([view.size, view.isCrowded]).toEqual([2_000, false])
  clock.bendWall(120_000)
  folder.add(NOW, { resource: 'new', pass: 0, block: 1, success: 1, exception: 1, averageMs: 1 })
  await view.refresh()
  expect([view.size, view.isCrowded, await names()]).toEqual([2, false, ['/pay', 'new']])
})
