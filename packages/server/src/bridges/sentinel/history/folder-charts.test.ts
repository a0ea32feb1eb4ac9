import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { DayFolder, sumLine } from '../../../testing/protocols/day-folder.ts'
import { WAIT_MS, type Chart, type ChartQuery } from './chart.ts'
import { FolderCharts } from './folder-charts.ts'

const [HOUR, DAY] = [3_600_000, 86_400_000]
const NOW = Date.parse('2026-12-24T00:30:00Z')

function setUp(below = '') {
  const folder = new DayFolder()
  const clock = new FakeClock(NOW)
  const charts = new FolderCharts(join(folder.path, below), clock)
  const read = (query: Partial<ChartQuery> = {}, app = 'shop') =>
    charts.read(app, { sinceMs: HOUR, limit: 20, ...query })
  return {
    folder,
    clock,
    read,
    file: folder.fileOf(NOW),
    passed: async (...args: Parameters<typeof read>) => passedIn(await read(...args)),
    [Symbol.dispose]() {
      charts[Symbol.dispose]()
      folder[Symbol.dispose]()
    },
  }
}

const passedIn = ({ points }: Pick<Chart, 'points'>) =>
  points.reduce((sum, { passed }) => sum + passed, 0)

test('sums the unsorted lines of all files by step, and weights response times by calls', async () => {
  using t = setUp()
  t.folder.add(NOW - 1_000, { pass: 3, success: 3, averageMs: 10, exception: 2 })
  t.folder.add(NOW - HOUR, { resource: 'cart', pass: 0, block: 9 })
  t.folder.add(NOW - HOUR - 1_000)
  t.folder.add(NOW, { app: 'workshop' })
  t.folder.add(NOW, { app: 'db', resource: 'shop' })
  const late = sumLine(NOW - 10_000, { success: 1, averageMs: 3 })
  writeFileSync(t.folder.fileOf(NOW, '1.ndjson'), late)
  writeFileSync(t.folder.fileOf(NOW, 'ndjson.bak'), late)
  const loss = (app: string, atMs: number) =>
    `${JSON.stringify({ time: new Date(atMs), app, machine: 'm', seconds: 7, reason: 'gone' })}\n`
  const losses = [loss('shop', NOW), loss('shop', NOW - HOUR), loss('db', NOW)]
  writeFileSync(t.folder.fileOf(NOW, 'lost.jsonl'), losses.join(''))
  const cart = { at: NOW - HOUR, passed: 0, blocked: 9, failed: 0, completed: 0, responseMs: 0 }
  const pay = { at: NOW - 10_000, passed: 4, blocked: 0, failed: 2, completed: 4, responseMs: 8.25 }
  expect(await t.read()).toEqual({
    from: NOW - HOUR,
    to: NOW + 10_000,
    stepMs: 10_000,
    points: [cart, pay],
    resources: [
      { resource: 'cart', points: [cart] },
      { resource: '/pay', points: [pay] },
    ],
    total: 2,
    lostSeconds: 14,
  })
  const first = { resources: [{ resource: 'cart' }], total: 2, points: [cart, pay] }
  expect(await t.read({ limit: 1 })).toMatchObject(first)
  expect(await t.read({ search: 'AY /' })).toMatchObject({ total: 1, points: [pay] })
  expect(await t.read({ resource: 'cart' })).toMatchObject({ total: 1, points: [cart] })
  expect(await t.read({ resource: 'car' })).toMatchObject({ total: 0, points: [] })
})

test.each([
  [DAY, 300_000, 1],
  [7 * DAY, 1_800_000, 2],
  [31 * DAY, 7_200_000, 3],
])('covers %i ms with steps of %i ms', async (sinceMs, stepMs, calls) => {
  using t = setUp()
  for (const days of [1, 7, 31, 32]) t.folder.add(NOW - days * DAY)
  const chart = await t.read({ sinceMs })
  expect([chart.stepMs, chart.from % stepMs, passedIn(chart)]).toEqual([stepMs, 0, calls])
})

test('reads a file that a person has saved, and skips what is no row', async () => {
  using t = setUp()
  const line = (fields = {}) => sumLine(NOW, { app: 'a/b', ...fields })
  const lines = [
    `\uFEFF${line().trim()}\r\n`,
    ' { "pass": 2, "resource": "订单", "app": "a\\/b", "time": "2026-12-23T23:20:00-01:00" }\n',
    line({ time: '2026-12-23T23:20:00.000-01:00', pass: 4 }),
    line().slice(0, 60) + line({ pass: 8 }),
    '\n"a/b"\n["a/b"]\nnull\n',
    line({ time: 'soon' }) + line({ time: NOW }) + line({ resource: 5 }),
    line({ pass: -1 }) + line({ pass: '1' }) + line({ pass: 1e99 }),
    line({ resource: 'r'.repeat(1_025) }) + line({ machines: 'm'.repeat(300_000) }),
    line({ pass: 16 }).trim(),
  ]
  writeFileSync(t.file, lines.join(''))
  mkdirSync(t.folder.fileOf(NOW, '1.ndjson'))
  expect(await t.passed({}, 'a/b')).toBe(31)
  appendFileSync(t.file, `\n${line({ pass: 32 })}`)
  expect(await t.passed({}, 'a/b')).toBe(63)
  expect(await t.passed({ resource: '订单' }, 'a/b')).toBe(2)
})

test('follows a file that grows, is cut back and written again, and is deleted', async () => {
  using t = setUp()
  const many = sumLine(NOW).repeat(2_000)
  const last = sumLine(NOW, { pass: 5 })
  writeFileSync(t.file, many + last.slice(0, 70))
  expect(await t.passed()).toBe(2_000)
  appendFileSync(t.file, last.slice(70))
  expect(await Promise.all([t.passed(), t.passed()])).toEqual([2_005, 2_005])
  writeFileSync(t.file, many + sumLine(NOW, { pass: 7 }) + last)
  expect(await t.passed()).toBe(2_012)
  writeFileSync(t.file, many)
  expect(await t.passed()).toBe(2_000)
  rmSync(t.file)
  expect(await t.passed()).toBe(0)
})

test('reads old lines again only after ten minutes without a request, or 64 other charts', async () => {
  using t = setUp()
  const write = (pass: number) => writeFileSync(t.file, sumLine(NOW, { pass }) + '\n'.repeat(5_000))
  write(1)
  await t.read()
  write(2)
  for (const ms of [599_999, 599_999]) {
    await t.clock.advance(ms)
    expect(await t.passed()).toBe(1)
  }
  await t.clock.advance(600_000)
  expect(await t.passed()).toBe(2)
  write(3)
  const others = (count: number) =>
    Promise.all(Array.from({ length: count }, (_, at) => t.read({}, `app${at}`)))
  await others(63)
  expect(await t.passed()).toBe(2)
  await others(64)
  expect(await t.passed()).toBe(3)
})

test('moves its range with the time, and keeps lines that were a little ahead', async () => {
  using t = setUp()
  t.folder.add(NOW - HOUR, { resource: 'old' })
  t.folder.add(NOW - HOUR + 130_000, { pass: 2 })
  t.folder.add(NOW + 130_000, { pass: 4 })
  t.folder.add(NOW + 601_000, { pass: 8 })
  expect(await t.passed()).toBe(3)
  await t.clock.advance(130_000)
  expect([await t.passed(), (await t.read()).total]).toEqual([6, 1])
  await t.clock.advance(500_000)
  expect(await t.passed()).toBe(4)
})

test('answers in time with what it has, and reads on', async () => {
  using t = setUp()
  t.folder.add(NOW)
  const first = t.read()
  t.clock.advanceNow(WAIT_MS)
  expect(await first).toMatchObject({ total: 0, incomplete: 'The node has read 0 % of the files.' })
  const next = await t.read()
  expect([next.total, next.incomplete]).toEqual([1, undefined])
})

test('sums resources beyond the limit under one name, and still finds each', async () => {
  using t = setUp()
  const names = Array.from({ length: 2_003 }, (_, at) => `r${at}`)
  writeFileSync(t.file, names.map((resource) => sumLine(NOW, { resource })).join(''))
  expect(await t.passed({ resource: 'r2002' })).toBe(1)
  expect(await t.passed({ search: 'r200' })).toBe(4)
  const chart = await t.read({ limit: 1 })
  expect([passedIn(chart), chart.total]).toEqual([2_003, 2_001])
  expect(chart.resources).toMatchObject([{ resource: '__other__', points: [{ passed: 3 }] }])
})

test('shows a busy resource under its own name, although rare ones have filled the limit', async () => {
  using t = setUp()
  const rare = Array.from({ length: 2_100 }, (_, at) => sumLine(NOW, { resource: `r${at}` }))
  const busy = sumLine(NOW, { resource: '/checkout', pass: 3, block: 2 })
  writeFileSync(t.file, rare.join('') + busy.repeat(93))
  const chart = await t.read({ limit: 1 })
  expect(chart.resources).toMatchObject([{ resource: '/checkout', points: [{ passed: 273 }] }])
  expect([passedIn(chart), chart.total]).toEqual([2_100 + 279, 2_002])
  expect(await t.passed({ resource: '/checkout' })).toBe(279)
})

test('admits no more than 300 busy resources beyond the limit', async () => {
  using t = setUp()
  const lineOf = (_: unknown, at: number) => sumLine(NOW, { resource: `r${at}`, pass: 500 })
  writeFileSync(t.file, Array.from({ length: 2_400 }, lineOf).join(''))
  expect((await t.read()).total).toBe(2_301)
})

test('takes a missing folder for empty, and reports one that it cannot read', async () => {
  using t = setUp('metrics')
  expect(await t.read()).toMatchObject({ total: 0, points: [] })
  writeFileSync(join(t.folder.path, 'metrics'), '')
  await expect(t.read()).rejects.toMatchObject({
    code: 'store_failed',
    message: expect.stringMatching(/ENOTDIR.*--sentinel-store/),
  })
})
