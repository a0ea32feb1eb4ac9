import { expect, test } from 'vitest'
import { RELEASE_MS } from '../constants.ts'
import { Entry, ServiceTable } from '../table/entry.ts'
import { ALL, LossSet } from './loss-set.ts'

const TTL_MS = 90_000
const CEILING_MS = 10 * TTL_MS

/** A set with `size` old members. */
function setUp(size: number) {
  const service = new ServiceTable({ env: 'default', service: 'web' }, 0)
  const set = new LossSet<Entry>({ ttlMs: TTL_MS, ceilingMs: () => CEILING_MS })
  const members = Array.from({ length: size }, (_, at) => new Entry(service, 'z1', `i${at}`))
  for (const _ of members) set.join(0, false)
  const startMs = 10 * TTL_MS
  const lapse = (count: number, nowMs: number) => {
    const lapsed = members.splice(0, count)
    for (const entry of lapsed) set.lapse(entry, nowMs)
    return lapsed
  }
  /** Removes the members that may be removed, and returns their number. */
  const settle = (nowMs: number) => {
    const allowed = set.allowance(nowMs)
    const leaving = [...set.held].slice(0, Math.min(allowed, set.held.size))
    for (const entry of leaving) set.removeLapsed(entry, nowMs, false)
    return leaving.length
  }
  const comeNew = (nowMs: number) => {
    const entry = new Entry(service, 'z1', 'new')
    entry.appearedAtMs = nowMs
    set.join(nowMs, true)
    return entry
  }
  return { set, members, startMs, lapse, settle, comeNew }
}

test.each([
  { size: 2, lapsed: 1, leave: 1, why: 'too small to be protected' },
  { size: 9, lapsed: 9, leave: 9, why: 'too small to be protected' },
  { size: 10, lapsed: 3, leave: 3, why: 'three are always free' },
  { size: 10, lapsed: 4, leave: 1, why: 'at least one per ttl' },
  { size: 12, lapsed: 3, leave: 3, why: 'three are always free' },
  { size: 12, lapsed: 6, leave: 1, why: 'half is removed slowly' },
  { size: 12, lapsed: 7, leave: 0, why: 'more than half is kept' },
  { size: 100, lapsed: 15, leave: 15, why: '15 % is free' },
  { size: 100, lapsed: 16, leave: 15, why: '15 % per ttl' },
  { size: 100, lapsed: 50, leave: 15, why: '15 % per ttl' },
  { size: 100, lapsed: 51, leave: 0, why: 'more than half is kept' },
  { size: 3_000, lapsed: 1_000, leave: 450, why: '15 % per ttl' },
])('with $lapsed of $size lapsed at once, $leave are removed at once: $why', (row) => {
  const { lapse, settle, startMs } = setUp(row.size)
  lapse(row.lapsed, startMs)
  expect(settle(startMs)).toBe(row.leave)
  expect(settle(startMs + 1_000)).toBe(0)
})

test('removes a third of 3,000 at 15 % per ttl, and the rest when it is small', () => {
  const { set, lapse, settle, startMs } = setUp(3_000)
  lapse(1_000, startMs)
  const removed: [number, number][] = []
  for (let at = 0; at <= 4 * TTL_MS; at += 1_000) {
    const count = settle(startMs + at)
    if (count > 0) removed.push([Math.floor(at / TTL_MS), count])
  }
  expect(removed).toEqual([
    [0, 450],
    [1, 450],
    [2, 100],
  ])
  expect(set.protection()).toBeUndefined()
})

test('holds more than half until the maximum duration, and then removes them over a minute', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  lapse(100, startMs)
  const leftAt: number[] = []
  let most = 0
  for (let at = 0; set.held.size > 0 && at < 2 * CEILING_MS; at += 1_000) {
    const count = settle(startMs + at)
    if (count > 0) leftAt.push(at)
    most = Math.max(most, count)
  }
  expect(leftAt[0]).toBeGreaterThanOrEqual(CEILING_MS)
  expect(leftAt.at(-1)).toBeLessThanOrEqual(CEILING_MS + RELEASE_MS)
  expect(most).toBeLessThanOrEqual(3)
})

test('holds more than half until the maximum duration, even if the first ones were removed before', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  // The deadlines differ, as with real heartbeats: 15 are removed before the loss looks large.
  for (let at = 0; at < 60; at += 1) {
    lapse(1, startMs + at * 500)
    settle(startMs + at * 500)
  }
  expect(set.held.size).toBe(45)
  let removed = 0
  for (let at = 30_000; at < CEILING_MS; at += 1_000) removed += settle(startMs + at)
  expect(removed).toBe(0)
})

test('new registrations compensate losses', () => {
  const { lapse, settle, comeNew, startMs } = setUp(20)
  for (let at = 0; at < 20; at += 1) comeNew(startMs)
  lapse(20, startMs + TTL_MS)
  expect(settle(startMs + TTL_MS)).toBe(20)
})

test('a newcomer that lapsed does not compensate a loss', () => {
  const { set, lapse, settle, comeNew, startMs } = setUp(20)
  const came = Array.from({ length: 12 }, () => comeNew(startMs))
  for (const entry of came.slice(0, 6)) set.lapse(entry, startMs)
  lapse(4, startMs)
  // Ten lapsed and six newcomers are alive: a loss of 4 of 32 is small. One more is a mass lapse.
  expect(set.allowance(startMs)).toBe(ALL)
  lapse(1, startMs)
  expect(settle(startMs)).toBe(4)
})

test('a newcomer compensates losses for two ttls only', () => {
  const { lapse, settle, comeNew, startMs } = setUp(20)
  for (let at = 0; at < 20; at += 1) comeNew(startMs)
  lapse(20, startMs + 3 * TTL_MS)
  expect(settle(startMs + 3 * TTL_MS)).toBeLessThan(20)
})

test('compares losses with the size before earlier cancels', () => {
  const { set, members, lapse, settle, startMs } = setUp(100)
  for (const entry of members.splice(0, 80)) set.remove(entry, startMs)
  lapse(15, startMs + 1_000)
  expect(settle(startMs + 1_000)).toBe(15)
})

test('a renewal releases a held instance, and protection ends when the loss is small', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  const lapsed = lapse(60, startMs)
  expect(settle(startMs)).toBe(0)
  for (const entry of lapsed.slice(0, 45)) set.recover(entry)
  expect(settle(startMs + 1_000)).toBe(15)
  expect(set.protection()).toBeUndefined()
})

test('a member with a longer ttl does not add a second quota', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  lapse(40, startMs)
  expect(settle(startMs)).toBe(15)
  set.fit(2 * TTL_MS, startMs + 1_000)
  expect(settle(startMs + 1_000)).toBe(0)
  expect(settle(startMs + 2_000)).toBe(0)
})

test('removals at the maximum duration do not count as losses of the other members', () => {
  const { set, lapse, settle, startMs } = setUp(12)
  lapse(8, startMs)
  const overMs = startMs + CEILING_MS + RELEASE_MS
  for (let nowMs = startMs; nowMs <= overMs; nowMs += 1_000) settle(nowMs)
  expect(set.held.size).toBe(0)
  lapse(1, overMs + 5_000)
  expect(settle(overMs + 5_000)).toBe(1)
})

test('protection of a set ends when the set allows all removals, even if the other set holds members', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  const lapsed = lapse(60, startMs)
  settle(startMs)
  for (const entry of lapsed.slice(0, 50)) set.recover(entry)
  // The other set holds ten for a long time.
  expect(set.allowance(startMs + 1_000)).toBe(ALL)
  expect(set.protection()).toBeUndefined()
  const laterMs = startMs + 2 * CEILING_MS
  expect(set.allowance(laterMs)).toBe(ALL)
  lapse(40, laterMs)
  // 50 of 100 are a new loss with its own maximum duration.
  expect(set.allowance(laterMs)).toBe(15)
  expect(set.protection()?.sinceMs).toBe(laterMs)
})

test('`clearLapses` clears all lapses', () => {
  const { set, lapse, settle, startMs } = setUp(100)
  lapse(60, startMs)
  settle(startMs)
  set.clearLapses()
  expect(set.held.size).toBe(0)
  expect(set.protection()).toBeUndefined()
})
