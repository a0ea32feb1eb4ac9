import { expect, test } from 'vitest'
import { hasFailed, type Row } from '../suite/scenario.ts'
import { tableOf } from '../tools/table.ts'
import { guardScenarios } from './index.ts'
import { verdictOf } from './verdict.ts'

/** Judges rounds in which the release costs 100. Rejects if the verdict needs more of them. */
function judge(...ours: number[]): Promise<Row> {
  return verdictOf({
    measure: 'read',
    unit: ' µs',
    baselines: [{ name: '0.4.0' }],
    rounds: 3,
    measureRound() {
      const cost = ours.shift()
      if (cost === undefined) return Promise.reject(new Error('There is no further round.'))
      return Promise.resolve([cost, 100])
    },
  })
}

const times = (count: number, cost: number) => Array.from({ length: count }, () => cost)

test.for([
  ['is better', [50, 50, 50], true],
  ['is a tenth worse', [110, 110, 110], true],
  ['is more than a tenth worse', times(15, 111), false],
  ['has one disturbed round', [100, 300, 100], true],
  ['begins with seven disturbed rounds', [...times(7, 150), ...times(8, 100)], true],
  [
    'looks good only after its first further rounds',
    [150, 150, ...times(7, 90), ...times(6, 120)],
    false,
  ],
  ['has a round without a figure', [100, Number.NaN, ...times(13, 100)], false],
] as const)('judges a row that %s', async ([, costs, isMet]) => {
  expect((await judge(...costs)).targets).toEqual([{ text: '≤ 1.1', isMet }])
})

test('marks a worse row in the table, and fails the run', async () => {
  const [good, worse] = [await judge(90, 90, 90), await judge(...times(15, 125))]

  expect(tableOf([worse])).toContain('| 125 µs | 1.25 × 0.4.0 (100 µs) | ≤ 1.1: **missed** |')
  for (const scenario of guardScenarios) {
    expect(hasFailed(scenario, [good])).toBe(false)
    expect(hasFailed(scenario, [good, worse])).toBe(true)
  }
  expect(hasFailed({}, [worse])).toBe(false)
})

test.for([
  { costs: [130, 130, 100], met: [true, true] },
  { costs: [140, 130, 100], met: [true, false] },
  { costs: [120, 100, 100], met: [false, true] },
])('judges $costs against the last release and against the fastest one', async ({ costs, met }) => {
  const row = await verdictOf({
    measure: 'read',
    unit: ' µs',
    baselines: [{ name: '0.5.0' }, { name: '0.3.0', acceptedLoss: 1.2 }],
    rounds: 3,
    measureRound: () => Promise.resolve(costs),
  })
  expect(row.targets?.map(({ isMet }) => isMet)).toEqual(met)
})
