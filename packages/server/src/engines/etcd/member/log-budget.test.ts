import { expect, test } from 'vitest'
import { LogBudget } from './log-budget.ts'

/** Takes pairs of an index and the size of the database. The log has 100 entries and 1,000 bytes. */
function resultsOf(...positions: readonly (readonly [number, number])[]): boolean[] {
  const budget = new LogBudget()
  return positions.map(([raftIndex, usedBytes]) =>
    budget.note({ raftIndex, usedBytes }, { entries: 100, maxBytes: 1_000 }),
  )
}

test('large entries exceed the budget until enough others have followed', () => {
  const results = resultsOf([0, 9_000], [5, 10_000], [6, 10_001], [104, 10_001], [105, 10_001])
  expect(results).toEqual([false, false, true, true, false])
})

test('small entries never exceed it, however much the database grows', () => {
  const positions = Array.from({ length: 50 }, (_, n) => [50 * n, 500 * n] as const)
  expect(resultsOf(...positions)).not.toContain(true)
})

test('a compaction of the database frees nothing in the log', () => {
  expect(resultsOf([0, 5_000], [1, 5_600], [2, 0], [3, 600]).at(-1)).toBe(true)
})
