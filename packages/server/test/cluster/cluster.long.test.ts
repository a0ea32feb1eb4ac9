import { expect, test } from 'vitest'
import {
  describeFailure,
  resultOf,
  runScenario,
  SCENARIOS,
  type Outcome,
} from './scenarios/scenarios.ts'
import { addResult, noTotals, overused } from '../totals.ts'

/** `SEED=7` replays one seed of every scenario, `SEED=7 RUNS=100` runs 100 seeds from there. */
function seeds({ usual }: { readonly usual: number }): number[] {
  const { SEED, RUNS } = process.env
  const first = Number(SEED ?? 1)
  const count = Number(RUNS ?? (SEED === undefined ? usual : 1))
  return Array.from({ length: count }, (_, at) => first + at)
}

const totals = noTotals()

function usualRuns({ name, isLong = false }: (typeof SCENARIOS)[number]): number {
  if (isLong) return 1
  return name.startsWith('chaos') ? 36 : 4
}

function mustHold(outcome: Outcome): void {
  addResult(totals, resultOf(outcome))
  if (outcome.violations.length > 0) throw new Error(describeFailure(outcome))
}

for (const scenario of SCENARIOS) {
  test(`a cluster keeps its promises through ${scenario.name}`, async () => {
    for (const seed of seeds({ usual: usualRuns(scenario) }))
      mustHold(await runScenario(scenario, seed))
  })
}

test('exceptions are rare, and the runs had events', () => {
  expect(overused(totals)).toEqual([])
  if (totals.runs < 50) return
  const rare = [
    'claims',
    'hides',
    'evictions',
    'forwarded',
    'syncMessages',
    'overrides',
    'client left',
  ]
  expect(rare.filter((name) => (totals.counts[name] ?? 0) < totals.runs)).toEqual([])
})
