import { expect, test } from 'vitest'
import { axisTop, everySecond, stepPath, totalOf } from './chart.ts'

const POINTS = [
  { at: 11_000, passed: 1, blocked: 4, failed: 0, responseMs: 100 },
  { at: 13_000, passed: 9, blocked: 0, failed: 2, responseMs: 10 },
]

test('a second without calls is zero', () => {
  const points = everySecond(POINTS, { from: 10_000, to: 15_000 })
  expect(points.map(({ passed }) => passed)).toEqual([0, 1, 0, 9, 0])
})

test('the response time is weighted by the calls', () => {
  expect(totalOf(POINTS)).toEqual({ passed: 10, blocked: 4, failed: 2, responseMs: 19 })
  expect(totalOf([]).responseMs).toBe(0)
})

test('an axis ends at a round number with a whole half', () => {
  const peaks = [0, 0.4, 5, 10, 11, 81, 1_234_567]
  expect(peaks.map(axisTop)).toEqual([2, 2, 6, 10, 20, 100, 2_000_000])
})

test('a line has a step for each second, and does not cover the axis', () => {
  expect(stepPath([0, 5, 10, 0, 1], 10)).toBe('M1 100V50h1V0h1V100M4 100V90h1V100')
})
