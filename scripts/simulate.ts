/**
 * `npm run simulate`: runs the simulated cluster with many seeds, on all cores.
 *
 *     npm run simulate                                   the tests of the simulator, as `npm run test:long` runs them
 *     npm run simulate -- --seeds 10000 --nodes 5        chaos among five nodes
 *     npm run simulate -- --seeds 500                    all scenarios in turn
 *     npm run simulate -- --scenario partial --seed 7    one run again, with its events if it fails
 *
 * Fails if a run violates an invariant, or if a documented exception occurs in more than 1 % of the
 * runs.
 *
 * @module
 */

import { fork, spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { systemClock } from '@rollcall/runtime'
import {
  resultOf,
  runScenario,
  scenarioNamed,
  SCENARIOS,
} from '../packages/server/test/cluster/scenarios/scenarios.ts'
import type { Scenario } from '../packages/server/test/cluster/scenarios/scenario.ts'
import { runGroup } from '../packages/server/test/groups/world.ts'
import {
  addResult,
  addTotals,
  noTotals,
  overused,
  type Failure,
  type RunResult,
  type Totals,
} from '../packages/server/test/totals.ts'
import { runZones } from '../packages/server/test/zones/world.ts'

/** The intermediate result of a worker. */
interface Report {
  readonly totals: Totals
  readonly failures: readonly Failure[]
}

type Run = (seed: number) => RunResult | Promise<RunResult>

interface Work {
  readonly scenarios: readonly Run[]
  readonly fromSeed: number
  readonly seeds: number
}

/** The scenarios that do not simulate a single cluster. */
const OTHER_WORLDS = new Map<string, Run>([
  ['groups', runGroup],
  ['zones', runZones],
])

const REPORT_EVERY = 20
/** Only the first failures are printed with their events. */
const STORIES_SHOWN = 5
const PROGRESS_EVERY_RUNS = 100

const OPTIONS = {
  seeds: { type: 'string' },
  seed: { type: 'string' },
  nodes: { type: 'string' },
  scenario: { type: 'string' },
  workers: { type: 'string' },
  /** Internal: the number of this worker and the total, as `3/8`. */
  share: { type: 'string' },
} as const

await main()

async function main(): Promise<void> {
  if (process.argv.length === 2) {
    await runTests()
    return
  }
  const { values } = parseArgs({ options: OPTIONS })
  const work = workOf(values)
  if (typeof work === 'string') {
    console.error(work)
    process.exitCode = 2
  } else if (values.share !== undefined) await doShare(work, values.share)
  else process.exitCode = await leadAll(work, Number(values.workers ?? availableParallelism()))
}

/** Parses the arguments. Returns a string if they are invalid. */
function workOf(values: Readonly<Record<string, string | undefined>>): Work | string {
  const { seed = '1', seeds = '1', nodes, scenario } = values
  const fromSeed = Number(seed)
  const count = Number(seeds)
  if (!(fromSeed >= 0 && count >= 1)) return '--seed and --seeds must be whole numbers.'
  if (scenario === undefined && nodes === undefined) {
    return {
      scenarios: SCENARIOS.filter(({ isLong }) => isLong !== true).map(runOf),
      fromSeed,
      seeds: count,
    }
  }
  const name = scenario ?? `chaos${nodes}`
  const ofCluster = scenarioNamed(name)
  const known = ofCluster ? runOf(ofCluster) : OTHER_WORLDS.get(name)
  if (known) return { scenarios: [known], fromSeed, seeds: count }
  const names = [...SCENARIOS.map((each) => each.name), ...OTHER_WORLDS.keys()].join(', ')
  return `There is no scenario "${name}". There are: ${names}; --nodes must be from 2 to 9.`
}

function runOf(scenario: Scenario): Run {
  return async (seed) => resultOf(await runScenario(scenario, seed))
}

/** Runs the tests of the simulator; `SEED=7 npm run simulate` runs each with this seed. */
async function runTests(): Promise<void> {
  const vitest = fileURLToPath(new URL('../node_modules/vitest/vitest.mjs', import.meta.url))
  const child = spawn(process.execPath, [vitest, 'run', '--project', 'simulator'], {
    stdio: 'inherit',
    env: { ...process.env, TEST_RUN: 'long' },
  })
  process.exitCode = await new Promise<number>((resolve) => {
    child.on('exit', (code) => {
      resolve(code ?? 1)
    })
  })
}

/** Runs the share of this worker and reports to the main process. */
async function doShare({ scenarios, fromSeed, seeds }: Work, share: string): Promise<void> {
  const [mine = 0, of = 1] = share.split('/').map(Number)
  let totals = noTotals()
  let failures: Failure[] = []
  const report = async () => {
    await new Promise((sent) => process.send?.({ totals, failures } satisfies Report, sent))
    totals = noTotals()
    failures = []
  }
  for (let at = mine; at < seeds; at += of) {
    const scenario = scenarios[at % scenarios.length]
    if (!scenario) break
    const result = await scenario(fromSeed + at)
    addResult(totals, result)
    if (result.failure) failures.push(result.failure)
    if (totals.runs === REPORT_EVERY || failures.length > 0) await report()
  }
  await report()
}

/** Starts the workers, prints progress and results, and returns the exit code. */
async function leadAll({ seeds }: Work, wanted: number): Promise<number> {
  const workers = Math.max(1, Math.min(wanted, seeds))
  const totals = noTotals()
  const failed: Failure[] = []
  const startedAtMs = systemClock.monotonicMs()
  let printedRuns = 0
  const take = ({ totals: more, failures }: Report) => {
    addTotals(totals, more)
    for (const failure of failures) {
      failed.push(failure)
      console.error(failed.length <= STORIES_SHOWN ? `\n${failure.story}\n` : failure.line)
    }
    if (totals.runs - printedRuns >= PROGRESS_EVERY_RUNS) {
      printedRuns = totals.runs
      const perS = (1_000 * totals.runs) / (systemClock.monotonicMs() - startedAtMs)
      const progress = `${totals.runs} of ${seeds} runs, ${perS.toFixed(1)} a second`
      console.log(`${progress}, ${totals.failed} failed`)
    }
  }
  const ends = await Promise.all(
    Array.from({ length: workers }, (_, at) => runWorker(`${at}/${workers}`, take)),
  )
  for (const { line } of failed.toSorted((left, right) => left.seed - right.seed)) {
    console.error(line)
  }
  return conclude(totals, ends)
}

function runWorker(share: string, take: (report: Report) => void): Promise<number> {
  const args = [...process.argv.slice(2), '--share', share]
  const worker = fork(fileURLToPath(import.meta.url), args)
  worker.on('message', (report) => {
    take(report as Report)
  })
  return new Promise((resolve) => {
    worker.on('exit', (code) => {
      resolve(code ?? 1)
    })
  })
}

function conclude(totals: Totals, ends: readonly number[]): number {
  const { runs, failed, exceptions, counts } = totals
  console.log(`${runs} runs, ${failed} failed`)
  const names = Object.entries(exceptions).map(([name, count]) => `${name}: ${count}`)
  console.log(`documented exceptions: ${names.join(', ') || 'none'}`)
  const sums = Object.entries(counts).map(([name, count]) => `${name} ${count}`)
  console.log(`in all: ${sums.join(', ')}`)
  const tooMany = overused(totals)
  for (const each of tooMany) console.error(`too often: ${each}`)
  const isBroken = ends.some((code) => code !== 0)
  if (isBroken) console.error('a worker failed')
  return failed > 0 || tooMany.length > 0 || isBroken ? 1 : 0
}
