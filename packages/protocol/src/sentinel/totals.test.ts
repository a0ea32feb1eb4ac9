import { expect, test } from 'vitest'
import { sentinelTotals } from './totals.ts'

const point = (passed: number, completed: number | undefined, responseMs: number) => ({
  at: 0,
  passed,
  blocked: 1,
  failed: 2,
  responseMs,
  ...(completed !== undefined && { completed }),
})

test('slow calls count in the mean, although they end in a second in which none passed', () => {
  expect(sentinelTotals([point(100, 50, 20), point(0, 50, 4_000)])).toEqual({
    passed: 100,
    blocked: 2,
    failed: 4,
    responseMs: 2_010,
  })
})

test.each([
  ['no point', [], undefined],
  ['calls that have not ended', [point(2, 0, 0)], undefined],
  ['calls faster than a millisecond', [point(2, 2, 0)], 0],
  ['one point of an earlier release', [point(0, undefined, 30)], 30],
  ['such a point without a time', [point(2, undefined, 0)], undefined],
  ['several such points', [point(100, undefined, 20), point(0, undefined, 4_000)], undefined],
])('the mean of %s', (_, points, mean) => {
  expect(sentinelTotals(points).responseMs).toBe(mean)
})
