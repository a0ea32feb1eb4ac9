import { expect, test } from 'vitest'
import type { SideEntry } from '../side.ts'
import { ListComparison, REPLICATION_MAX_MS as LATE_MS } from './list-comparison.ts'

const metadata = { 'rollcall-mirror': 'to-nacos 1' }
const COPY = { service: 'pay', id: 'h:1', place: '', status: 'healthy', metadata, fields: {} }
const B_LACKS = 'b lacks 1 of them, such as h:1 of "pay".'

/** Returns a function that compares the lists of the servers `a` and `b`. */
function setUp({ unreadable = [] as string[], ageMs = 0 } = {}) {
  const comparison = new ListComparison()
  return (nowMs: number, a: SideEntry[], b: SideEntry[]) => {
    const lists = [
      { url: 'a', atMs: nowMs, copies: a, unreadable: new Set<string>() },
      { url: 'b', atMs: nowMs - ageMs, copies: b, unreadable: new Set(unreadable) },
    ]
    return comparison.compare(lists, nowMs)
  }
}

test.each([0, 30_000])('leaves replication its time, if a list is %d ms old', (ageMs) => {
  const compare = setUp({ ageMs })

  expect(compare(7, [COPY], [])).toBeUndefined()
  expect(compare(6 + LATE_MS + ageMs, [COPY], [])).toBeUndefined()
  expect(compare(7 + LATE_MS + ageMs, [COPY], [])).toBe(B_LACKS)
})

test('a deployment in which a server always lags a little is no disagreement', () => {
  const compare = setUp()

  for (let round = 0; round < 10; round += 1) {
    expect(compare(round * LATE_MS, [{ ...COPY, id: `h:${round % 2}` }], [])).toBeUndefined()
  }
})

test.each([
  [{}, undefined],
  [{ status: 'disabled' }, B_LACKS],
  [{ status: 'unhealthy' }, `a lacks 1 of them, such as h:1 of "pay". ${B_LACKS}`],
  [{ metadata: { 'rollcall-mirror': 'to-nacos 2' } }, expect.stringContaining(B_LACKS)],
])('compares a copy that differs by %j', (change, expected) => {
  const compare = setUp()
  compare(0, [COPY], [{ ...COPY, ...change }])

  expect(compare(LATE_MS, [COPY], [{ ...COPY, ...change }])).toEqual(expected)
})

test('does not compare a service that a server has failed to list', () => {
  const compare = setUp({ unreadable: ['pay'] })
  compare(0, [COPY], [])

  expect(compare(LATE_MS, [COPY], [])).toBeUndefined()
})
