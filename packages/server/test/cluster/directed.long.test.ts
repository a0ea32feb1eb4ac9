import { expect, test } from 'vitest'
import * as disks from './scenarios/directed-disks.ts'
import * as links from './scenarios/directed-links.ts'
import * as lives from './scenarios/directed-lives.ts'
import * as returns from './scenarios/directed-returns.ts'
import { describeFailure, runScenario } from './scenarios/scenarios.ts'

const SEEDS = [1, 2]

test.each([disks, links, lives, returns].flatMap((group) => Object.values(group)))(
  'a cluster keeps its promises through $name',
  async (scenario) => {
    for (const seed of SEEDS) expect(describeFailure(await runScenario(scenario, seed))).toBe('')
  },
)
