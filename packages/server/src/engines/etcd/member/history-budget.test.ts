import { expect, test } from 'vitest'
import { HistoryBudget } from './history-budget.ts'

const QUOTA = 10_000

/** Each revision overwrites one byte. A compaction shows only at the second look after it. */
function overwrite(content: number, perLook: number, old = 0) {
  const budget = new HistoryBudget(QUOTA)
  const kept: number[] = []
  let [revision, compacted, shown, peak] = [old, 0, 0, 0]
  while (revision < 20 * QUOTA) {
    revision += perLook
    const usedBytes = content + revision - shown
    peak = Math.max(peak, usedBytes)
    shown = compacted
    const target = budget.note({ revision, usedBytes })
    if (target === undefined) continue
    compacted = Math.max(compacted, target)
    kept.push(revision - compacted)
    budget.reset()
  }
  return { peak, kept }
}

test.each([
  [0, 3, 0],
  [0, 1_000, 0],
  [5_000, 500, 0],
  [8_500, 100, 0],
  [100, 100, 9_000],
])(
  'content of %i with %i overwrites per look and a history of %i stays below the quota',
  (...args) => {
    expect(overwrite(...args).peak).toBeLessThan(0.97 * QUOTA)
  },
)

test('keeps the newest history, and all of it below half of the quota', () => {
  const { kept, peak } = overwrite(0, 10)
  expect(Math.min(...kept)).toBeGreaterThan(QUOTA / 10)
  expect(peak).toBeGreaterThanOrEqual(QUOTA / 2)
})

test('a large content that does not grow causes no compaction', () => {
  const budget = new HistoryBudget(QUOTA)
  for (let revision = 1; revision < 100; revision += 1) {
    expect(budget.note({ revision, usedBytes: 9_950 + (revision % 7) })).toBeUndefined()
  }
})
