import { byRun } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  describeFailure,
  resultOf,
  runScenario,
  SCENARIOS,
  type Outcome,
} from './scenarios/scenarios.ts'
import type { Scenario } from './scenarios/scenario.ts'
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
  return name.startsWith('chaos') ? byRun(1, 36) : byRun(1, 4)
}

function mustHold(outcome: Outcome): void {
  addResult(totals, resultOf(outcome))
  if (outcome.violations.length > 0) throw new Error(describeFailure(outcome))
}

/** Chaos mixes all faults. Of the scenarios with one fault, neighbours are alike. */
const SHORT = SCENARIOS.filter(
  ({ name, isLong }, at) => isLong !== true && (name.startsWith('chaos') || at % 3 === 0),
)

for (const scenario of byRun<readonly Scenario[]>(SHORT, SCENARIOS)) {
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

test('the same seed gives the same run', async () => {
  const [chaos] = SCENARIOS.filter(({ name }) => name === 'chaos5')
  if (!chaos) throw new Error('chaos5 is gone')
  const run = async () => {
    const { history } = await runScenario(chaos, 3)
    return {
      faults: history.faults,
      seconds: history.seconds,
      finals: history.finals,
      events: [...history.keys.values()].map(({ clientEvents }) => clientEvents),
    }
  }
  expect(await run()).toEqual(await run())
})
