import { expect, test } from 'vitest'
import { describeFailure, runScenario, SCENARIOS } from './scenarios/scenarios.ts'

/** Chaos mixes all faults. `cluster.long.test.ts` runs every scenario, with more seeds. */
const CHAOS = SCENARIOS.filter(({ name, isLong }) => isLong !== true && name.startsWith('chaos'))

for (const scenario of CHAOS) {
  test(`a cluster keeps its promises through one run of ${scenario.name}`, async () => {
    expect(describeFailure(await runScenario(scenario, 1))).toBe('')
  })
}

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
