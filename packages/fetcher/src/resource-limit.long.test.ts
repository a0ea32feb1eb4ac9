import { rounds } from '@rollcall/runtime/testing'
import { COARSE, RESTART_GAP_MS, type MetricLine } from '@rollcall/sentinel'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Counters } from './counters.ts'
import { RemoteStore } from './remote-store.ts'
import type { FetchedMachine } from './store.ts'
import { batchOf, createParts, line, machine, NEVER, NOW_MS } from './testing/parts.ts'
import { Receiver } from './testing/receiver.ts'

const HOUR = 3_600
const times = (length: number) => Array.from({ length }, (_, at) => at)
/** Calls so many URLs with ids in one second. */
const urls = (second: number, count: number, passed = 1) =>
  times(count).map((id) => line(second, { resource: `/orders/${second}/${id}`, passed }))
/** 465 calls in 93 seconds. */
const checkouts = (second: number) =>
  times(93).map((at) => line(second + at, { resource: '/checkout', passed: 5 }))
const namesIn = (counters: Counters) => counters.totals().resources.map(([name]) => name)
const restored = (counters: Counters) => new Counters(JSON.parse(JSON.stringify(counters.totals())))

function countersAfter(lines: readonly MetricLine[]) {
  const counters = new Counters(undefined)
  counters.add(lines, Infinity)
  return counters
}

function setUp() {
  const parts = createParts()
  const receiver = new Receiver()
  const store = new RemoteStore(receiver, parts)
  const writerOf = (one: FetchedMachine) => {
    const writer = store.open(one, undefined)
    return (lines: readonly MetricLine[]) =>
      parts.during(writer.write(batchOf(lines, { isLast: true }), NEVER))
  }
  return { ...parts, receiver, writerOf }
}

test('a busy resource gets series at once after 600 URLs with ids, and no call is lost', async () => {
  const { receiver, writerOf } = setUp()
  await writerOf(machine())([...urls(0, 600), ...checkouts(1)])
  await writerOf(machine(1, 'bank'))(checkouts(1))
  expect(receiver.last('sentinel_passed_total shop 10.0.0.7:8719 /checkout')).toBe(460)
  expect(receiver.last('sentinel_passed_total bank 10.0.0.7:1 /checkout')).toBe(465)
  const keys = [...receiver.series.keys()].filter((key) => key.includes('passed_total shop'))
  expect(keys.reduce((sum, key) => sum + (receiver.last(key) ?? 0), 0)).toBe(600 + 465)
})

test('warns once an hour for each machine whose calls count as __other__', async () => {
  const { writerOf, warnings, clock } = setUp()
  const [first, second] = [writerOf(machine(1)), writerOf(machine(2))]
  await first(urls(0, 500))
  expect(warnings).toEqual([])
  await first(urls(1, 100))
  await second(urls(1, 600))
  await clock.advance(3_500_000)
  await first(urls(2, 1))
  expect(warnings).toEqual([
    expect.stringMatching(
      /^the limit of resources is reached: shop\/10.0.0.7:1 .*"\/orders\/1\/\d+"/,
    ),
    expect.stringMatching(/shop\/10.0.0.7:2 has too many resources.*count as __other__/),
  ])
  await clock.advance(100_000)
  await first(urls(3, 1))
  await second([line(3, { resource: '/orders/1/0' })])
  expect(warnings.slice(2)).toEqual([expect.stringContaining('10.0.0.7:1')])
})

test('finds a resource with a call in each second among 50 new URLs, across hand-overs', () => {
  let counters = countersAfter(urls(0, 600))
  for (const second of times(30)) {
    counters.add([...urls(second + 1, 50), line(second + 1, { blocked: 1, passed: 0 })], 0)
    counters = restored(counters)
  }
  expect(namesIn(counters).filter((name) => !name.startsWith('/orders/0/'))).toEqual([
    '__other__',
    '/pay',
  ])
})

test('keeps room for a busy resource after hundreds of URLs with 50 calls each', () => {
  expect(namesIn(countersAfter([...urls(0, 1_000, 50), ...checkouts(1)]))).toContain('/checkout')
})

test('drops the resources that have been idle longest, and only as many as free the reserve', () => {
  const counters = countersAfter([line(0), ...urls(1, 1_000, 500), line(2)])
  const full = namesIn(counters)
  counters.add(checkouts(2 * HOUR + 300), Infinity)
  expect(namesIn(counters)).toEqual(full)
  counters.add(checkouts(2 * HOUR + 600), Infinity)
  const names = namesIn(counters)
  expect(names).toEqual(expect.arrayContaining(['/pay', '/checkout']))
  expect(names).not.toContain('/orders/1/0')
  expect(names.length).toBeGreaterThan(510)
})

test('an endless stream of URLs with ids creates no further series for a day', () => {
  const counters = countersAfter(urls(0, 600))
  const before = namesIn(counters)
  for (const hour of times(23)) counters.add(urls((hour + 1) * HOUR, 600), Infinity)
  expect(before).toEqual(expect.arrayContaining(namesIn(counters)))
})

test('the chart of a resource that was dropped and returns is exact in the longest steps', async () => {
  const { receiver, writerOf } = setUp()
  const write = writerOf(machine())
  await write([line(1, { passed: 7 }), ...urls(2, 600), ...checkouts(3)])
  await write([line(2 * HOUR + 601, { passed: 30 })])
  const key = 'sentinel_passed_5m_total shop 10.0.0.7:8719 /pay'
  expect(receiver.series.get(key)?.map(([, value]) => value)).toEqual([0, 7, 0, 30])
  const growth = (fromMs: number) =>
    receiver.growth(key, [fromMs, fromMs + RESTART_GAP_MS], COARSE.idleMs)
  expect([growth(NOW_MS), growth(NOW_MS + RESTART_GAP_MS)]).toEqual([7, 30])
})

test.each([1, 12, 200, 1_000])(
  'a checkpoint fits into 64 KiB with names of %i letters',
  (length) => {
    const most = { passed: 1e11, blocked: 1e10, ended: 1e11, failed: 1e9, responseMs: 10 }
    const lines = times(1_500).map((id) =>
      line(0, { ...most, resource: id.toString(36).padStart(length, '/') }),
    )
    const batch = batchOf(lines)
    const saved = JSON.stringify({ ...batch.progress, totals: countersAfter(lines).totals() })
    expect(Buffer.byteLength(saved)).toBeLessThan(65_536)
  },
)

test('a full checkpoint of release 0.5.0 keeps its totals, and has room for a busy resource', () => {
  const resources = times(526).map((id) => [`/orders/${1_000 + id}`, NOW_MS, 3, 0, 0, 0, 0])
  const counters = new Counters({ resources, lostSeconds: 0 })
  counters.add(checkouts(1), Infinity)
  expect(counters.totals().resources.slice(0, 526)).toEqual(resources)
  expect(namesIn(counters)).toContain('/checkout')
})

test('the next owner of a machine admits and drops the same resources', () => {
  const turn = fc.record({
    pauseS: fc.constantFrom(1, 1, 1, 300, 2 * HOUR + 600),
    flood: fc.constantFrom(0, 3, 120),
    passed: fc.constantFrom(1, 4, 400),
    isHandedOver: fc.boolean(),
  })
  const check = fc.property(fc.array(turn, { maxLength: 15 }), (turns) => {
    const all = urls(0, 600)
    let [counters, second] = [countersAfter(all), 0]
    for (const { pauseS, flood, passed, isHandedOver } of turns) {
      second += pauseS
      const lines = [...urls(second, flood, passed), line(second, { passed: 3 })]
      all.push(...lines)
      counters.add(lines, 0)
      if (isHandedOver) counters = restored(counters)
    }
    expect(counters.totals()).toEqual(countersAfter(all).totals())
  })
  fc.assert(check, { numRuns: rounds(20, 300) })
})
