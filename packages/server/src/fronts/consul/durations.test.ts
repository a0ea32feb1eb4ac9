import { expect, test } from 'vitest'
import { durationMsOf } from './durations.ts'

test.each([
  ['2000us', 2],
  ['2000µs', 2],
  ['2000μs', 2],
  ['1.25s', 1_250],
  ['.25s', 250],
  ['1m30s', 90_000],
])('the duration %s has %i ms', (text, ms) => {
  expect(durationMsOf('TTL', text)).toBe(ms)
})
