import { expect, test } from 'vitest'
import { excessBytes, tombstonesThatFit } from './shares.ts'

test('a queue beyond its limit frees 2 % more than the excess, but at most 256 KiB more', () => {
  expect([999, 1_000, 1_001].map((held) => excessBytes(held, 1_000))).toEqual([0, 0, 21])
  expect(excessBytes(1e9 + 1, 1e9)).toBe(1 + 256 * 1_024)
})

test('the memory limit bounds the number of tombstones, if the plane knows it', () => {
  expect(tombstonesThatFit({ memoryLimitBytes: 1e8 })).toBeCloseTo(10_000)
  expect(tombstonesThatFit({})).toBe(Infinity)
})
