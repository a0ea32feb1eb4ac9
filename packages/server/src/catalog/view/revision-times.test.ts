import { expect, test } from 'vitest'
import { RevisionTimes } from './revision-times.ts'

test('knows recent writes to the second, older ones to the minute, and none before its start', () => {
  const times = new RevisionTimes()
  times.restart(10, 500)
  for (let second = 1; second <= 7_200; second += 1) {
    times.append(9 + 2 * second, second * 1_000)
    times.append(10 + 2 * second, second * 1_000 + 1)
  }
  expect([10, 11, 14_409].map((revision) => times.of(revision))).toEqual([
    { atMs: 500, isKnown: false },
    { atMs: 59_001, isKnown: true },
    { atMs: 7_200_001, isKnown: true },
  ])
  times.restart(20_000, 8_000_000)
  expect(times.of(14_409)).toEqual({ atMs: 8_000_000, isKnown: false })
})

test('forgets the writes of more than a month ago', () => {
  const times = new RevisionTimes()
  times.restart(0, 0)
  for (let minute = 1; minute <= 44_642; minute += 1) times.append(minute, minute * 60_000)
  expect([times.of(1), times.of(3)]).toEqual([
    { atMs: 120_000, isKnown: false },
    { atMs: 180_000, isKnown: true },
  ])
})
