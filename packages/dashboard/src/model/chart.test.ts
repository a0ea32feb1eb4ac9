import { expect, test } from 'vitest'
import { axisTop, finishedSpan, pauseAfter, ratesOf, rounded, stepPath } from './chart.ts'

const POINTS = [
  { at: 11_000, passed: 1, blocked: 4, failed: 0, responseMs: 100 },
  { at: 13_000, passed: 9, blocked: 0, failed: 2, responseMs: 10 },
]

test('a second without calls is zero', () => {
  const points = ratesOf(POINTS, { from: 10_000, to: 15_000, stepMs: 1_000 })
  expect(points.map(({ passed }) => passed)).toEqual([0, 1, 0, 9, 0])
})

test('an axis ends at a round number', () => {
  const peaks = [0, 0.4, 5, 10, 11, 81, 1_234_567]
  expect(peaks.map((peak) => axisTop(peak, 2))).toEqual([2, 2, 6, 10, 20, 100, 2_000_000])
})

test('a line has a step for each second, and does not cover the axis', () => {
  const points = [0, 5, 10, 0, 1].map((n, at) => ({
    at,
    passed: n,
    blocked: 0,
    failed: 0,
    responseMs: n,
  }))
  expect(stepPath(points, 'passed', 10)).toBe('M1 100V50h1V0h1V100M4 100V90h1V100')
  expect(stepPath(points, 'responseMs', 10)).toBe('M1 50V50h1V0h1M4 90V90h1')
  expect(stepPath(points.slice(-1), 'passed', 10)).toBe('M0 100V90h1V100')
})

test('the calls of a step are divided by its seconds, and its response time is not', () => {
  const point = { at: 300_000, passed: 600, blocked: 9, failed: 150, responseMs: 40 }
  expect(ratesOf([point], { from: 0, to: 600_000, stepMs: 300_000 })).toEqual([
    { at: 0, passed: 0, blocked: 0, failed: 0, responseMs: 0 },
    { at: 300_000, passed: 2, blocked: 0.03, failed: 0.5, responseMs: 40 },
  ])
})

test('a small rate keeps two digits, and fills its axis', () => {
  expect([1 / 1_800, 0.0333, 8.44, 10.4, 1_234.5].map(rounded)).toEqual([
    0.00056, 0.033, 8.4, 10, 1_235,
  ])
  expect([0, 0.03, 0.55, 0.9].map((peak) => axisTop(peak, 2 / 300))).toEqual([0.008, 0.03, 0.6, 1])
})

test.each([
  ['the running step', { stepMs: 300_000, readAtMs: 2_800_000 }, 2_700_000],
  ['a step that has just ended', { stepMs: 300_000, readAtMs: 2_705_000 }, 2_400_000],
  ['two steps of ten seconds', { stepMs: 10_000, readAtMs: 2_999_000 }, 2_980_000],
  [
    'the running step, if the browser is ahead',
    { stepMs: 300_000, readAtMs: 9_000_000 },
    2_700_000,
  ],
  ['two short steps, if the browser is ahead', { stepMs: 10_000, readAtMs: 9_000_000 }, 2_980_000],
  ['only two steps, if the browser is behind', { stepMs: 300_000, readAtMs: 0 }, 2_400_000],
])('a chart omits %s', (_what, { stepMs, readAtMs }, to) => {
  expect(finishedSpan({ from: 0, to: 3_000_000, stepMs }, readAtMs)).toEqual({
    from: 0,
    to,
    stepMs,
  })
})

test('the page reads once a step, and sooner while it lacks calls', () => {
  const kept = { points: POINTS, stepMs: 300_000 }
  expect(pauseAfter(kept)).toBe(300_000)
  expect(pauseAfter({ ...kept, stepMs: 1_000 })).toBe(10_000)
  expect(pauseAfter({ ...kept, points: [] })).toBe(10_000)
  expect(pauseAfter(undefined)).toBe(10_000)
  expect(pauseAfter({ ...kept, incomplete: 'The node is reading.' })).toBe(3_000)
})
