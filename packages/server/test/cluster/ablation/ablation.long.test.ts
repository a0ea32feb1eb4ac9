/**
 * Removes one rule of the protocol at a time, and expects the simulator to notice. This shows that
 * the rule is needed and that the checks work.
 *
 * @module
 */

import { afterEach, expect, test } from 'vitest'
import { restoreAll } from './replace.ts'
import { RULES, type Rule } from './rules.ts'
import type { Scenario } from '../scenarios/scenario.ts'
import { describeFailure, runScenario, type Outcome } from '../scenarios/scenarios.ts'

/** A single run may pass without the rule by chance, but not this many. */
const SEEDS = 12
/** Stop after this many failed runs. */
const FAILURES = 2

async function runWith(change: () => void, scenario: Scenario, seed: number): Promise<Outcome> {
  change()
  try {
    return await runScenario(scenario, seed)
  } finally {
    restoreAll()
  }
}

/** Runs seeds until enough of them have failed as expected, and returns all of them. */
async function seedsThatFail({ remove, scenario, violated }: Rule): Promise<{
  readonly run: number[]
  readonly failed: number[]
}> {
  const run: number[] = []
  const failed: number[] = []
  for (let seed = 1; seed <= SEEDS && failed.length < FAILURES; seed += 1) {
    const { violations } = await runWith(remove, scenario, seed)
    run.push(seed)
    if (violations.some(({ invariant }) => invariant === violated)) failed.push(seed)
  }
  return { run, failed }
}

afterEach(restoreAll)

async function expectFailureWithout(rule: Rule): Promise<void> {
  const { run, failed } = await seedsThatFail(rule)
  expect(failed).toHaveLength(FAILURES)
  for (const seed of run) {
    const outcome = await runScenario(rule.scenario, seed)
    expect(describeFailure(outcome)).toBe('')
  }
}

test.each(RULES)('without the rule $rule, $scenario.name breaks $violated', expectFailureWithout)
