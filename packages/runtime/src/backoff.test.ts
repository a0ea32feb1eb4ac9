import { expect, test } from 'vitest'
import { Backoff, exponentialDelayMs } from './backoff.ts'

const BOUNDS = { firstMs: 100, maxMs: 1_000 }

test('the delay doubles up to its maximum, however many attempts have failed', () => {
  const delays = [0, 1, 3, 4, 5_000].map((attempt) => exponentialDelayMs(attempt, BOUNDS))
  expect(delays).toEqual([100, 200, 800, 1_000, 1_000])
})

test('a backoff waits a random share of that delay, and starts over after a reset', () => {
  const backoff = new Backoff({ ...BOUNDS, random: () => 0.25 })
  expect(Array.from({ length: 5 }, () => backoff.nextMs())).toEqual([50, 50, 100, 200, 250])
  backoff.reset()
  expect(backoff.nextMs()).toBe(50)
})
