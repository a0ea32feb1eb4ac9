import { expect, test } from 'vitest'
import { SHORTFALL_ENDS_AFTER_MS, Shortfalls, SHORTFALLS_MAX } from './shortfalls.ts'

function setUp() {
  const time = { nowMs: 0 }
  const shortfalls = new Shortfalls({ monotonicMs: () => time.nowMs })
  const cut = (name: string, records = 101) => shortfalls.note('cut', name, { name, records })
  return { time, shortfalls, cut }
}

test('counts the occurrences of a case until it pauses, and then starts anew', () => {
  const { time, shortfalls, cut } = setUp()
  cut('rare')
  cut('web')
  time.nowMs += SHORTFALL_ENDS_AFTER_MS - 1
  cut('web', 120)
  expect(shortfalls.of('cut')).toEqual([
    { name: 'web', records: 120, count: 2, forMs: SHORTFALL_ENDS_AFTER_MS - 1 },
    { name: 'rare', records: 101, count: 1, forMs: 0 },
  ])
  time.nowMs += SHORTFALL_ENDS_AFTER_MS
  expect(shortfalls.of('cut')).toEqual([])
  cut('web')
  expect(shortfalls.of('cut')).toMatchObject([{ count: 1, forMs: 0 }])
})

test('keeps a case that repeats among many that do not, and none with a huge name', () => {
  const { shortfalls, cut } = setUp()
  for (let at = 0; at < 3 * SHORTFALLS_MAX; at += 1) cut(at % 500 === 0 ? 'web' : `name-${at}`)
  cut('x'.repeat(5_000))
  const cases = shortfalls.of('cut')
  expect([cases.length, cases[0]]).toMatchObject([SHORTFALLS_MAX, { name: 'web', count: 6 }])
  expect(cases.filter(({ name }) => name.startsWith('x'))).toEqual([])
})
