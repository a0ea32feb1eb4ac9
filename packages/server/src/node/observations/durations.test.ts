import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Durations } from './durations.ts'

test('counts from the first sample with the present value, and forgets a missing key', () => {
  const clock = new FakeClock()
  const durations = new Durations(clock)
  durations.sample([
    ['same', 'a'],
    ['changed', 'a'],
    ['ended', 'a'],
  ])
  clock.advanceNow(5_000)
  durations.sample([
    ['same', 'a'],
    ['changed', 'b'],
  ])
  clock.advanceNow(1_000)
  expect(['same', 'changed', 'ended'].map((key) => durations.of(key))).toEqual([
    6_000,
    1_000,
    undefined,
  ])
})
