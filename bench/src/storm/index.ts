/**
 * Thousands of applications start at once, at our node, at the last release and at a peer.
 *
 * @module
 */

import type { Core } from '@rollcall/runtime/testing'
import { median } from '../clients/contest.ts'
import type { Wait } from '../drivers/storm/storm-probes.ts'
import { leaveMeasuredCore } from '../suite/measures.ts'
import { beside, milliseconds, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { numberText } from '../tools/table.ts'
import { contendersOf } from './contenders.ts'
import { PROTOCOLS, type Protocol } from './protocols.ts'
import { runStorm, runWaiters, stormOf, waitersOf, type Change, type StormRun } from './runs.ts'

/** The runs of each server by its name, with our node first. */
type Results<Run> = ReadonlyMap<string, readonly Run[]>

interface StormSetting {
  readonly applications: number
  /** The greatest share of Consul's time that meets the target. */
  readonly ratioMax: number
  /** Default: the measured core. */
  readonly core?: Core
}

/** For each number of applications, the greatest share of Consul's time that meets the target. */
const START_RATIOS_MAX = new Map([
  [1_000, 0.5],
  [3_000, 0.2],
])
const CHANGE_RATIO_MAX = 0.2
/** Each wait, and its target as a share of one of Consul's waits. */
const WAITS: readonly (readonly [text: string, wait: Wait, ratioMax: number, ofConsul: Wait])[] = [
  ['heartbeat on an open', 'openHeartbeat', 0.1, 'newHeartbeat'],
  ['heartbeat on a new', 'newHeartbeat', 0.1, 'newHeartbeat'],
  ['heartbeat on an open HTTP', 'httpHeartbeat', 0.1, 'newHeartbeat'],
  ['probe on an open', 'openProbe', 0.1, 'newProbe'],
  ['probe on a new', 'newProbe', 0.1, 'newProbe'],
  ['read on an open', 'openRead', 0.05, 'newHeartbeat'],
]

/** Only the gRPC port has a thread of its own, which can use a second core. */
const NACOS_ON_ALL_CORES: Scenario = {
  name: 'nacos-all-cores',
  about: 'as nacos-3000, but the server may also use the core of the applications',
  run: (bench) => storm(bench, 'nacos', { applications: 3_000, ratioMax: 1, core: 'any' }),
}

export const stormScenarios: readonly Scenario[] = PROTOCOLS.flatMap((protocol) => [
  ...[...START_RATIOS_MAX].map(([applications, ratioMax]) => ({
    name: `${protocol}-${applications}`,
    about: 'one application starts each millisecond',
    run: (bench: Bench) => storm(bench, protocol, { applications, ratioMax }),
  })),
  ...(protocol === 'nacos' ? [NACOS_ON_ALL_CORES] : []),
  {
    name: `${protocol}-waiters`,
    about: 'a change of a large service reaches its waiters',
    run: (bench: Bench) => waiters(bench, protocol),
  },
])

async function storm(
  bench: Bench,
  protocol: Protocol,
  { applications, ratioMax, core }: StormSetting,
): Promise<Row[]> {
  leaveMeasuredCore()
  const plan = stormOf(bench, protocol, applications)
  const contenders = await contendersOf(bench, protocol, core)
  const results = new Map(contenders.map(({ name }): [string, StormRun[]] => [name, []]))
  for (let round = 0; round < bench.rounds; round += 1) {
    for (const contender of contenders) {
      const run = await runStorm(contender, plan)
      bench.note(
        `${contender.name}: ${run.started} have started after ${Math.round(run.afterMs)} ms`,
      )
      results.get(contender.name)?.push(run)
    }
  }
  const what = `${protocol}, ${plan.applications} applications${core === 'any' ? ', all cores' : ''}`
  return [
    {
      measure: `${what}: all have started after`,
      ...compared(results, (run) => run.afterMs),
      targets: targetsOf(results, (run) => run.afterMs, { ratioMax }),
      notes: [...results].flatMap(([name, runs]) => notesOf(name, runs, plan.applications)),
      details: detailsOf(results, [
        'afterMs',
        'cpuMs',
        'requests',
        'failed',
        'loadCpuMs',
        'watchesAfterMs',
      ]),
    },
    {
      measure: `${what}: CPU time of the main thread`,
      ...compared(nodesIn(results), (run) => run.mainCpuMs),
      details: detailsOf(nodesIn(results), ['mainCpuMs']),
    },
    ...WAITS.filter(([, wait]) => wait !== 'httpHeartbeat' || protocol === 'nacos').map(
      ([text, wait, waitRatioMax, ofConsul]) => ({
        measure: `${what}: longest wait of a ${text} connection`,
        ...compared(results, ({ waitsMs }) => waitsMs[wait]),
        targets: targetsOf(results, ({ waitsMs }) => waitsMs[wait], {
          ratioMax: waitRatioMax,
          theirsMs: ({ waitsMs }) => waitsMs[ofConsul],
          where: ' on a new one',
        }),
        details: detailsOf(
          new Map([...results].map(([name, runs]) => [name, runs.map((run) => run.waitsMs)])),
          [wait, 'late'],
        ),
      }),
    ),
  ]
}

/** Returns the results of our node and of the release. The main thread of a peer has another role. */
function nodesIn<Run>(results: Results<Run>): Results<Run> {
  return new Map([...results].slice(0, 2))
}

function notesOf(name: string, runs: readonly StormRun[], applications: number): string[] {
  const failed = runs.reduce((sum, run) => sum + run.failed, 0)
  const isUnfinished = runs.some(({ started }) => started < applications)
  return [
    ...(isUnfinished ? [`${name} ran out of time in a run, and needs longer`] : []),
    ...(failed > 0
      ? [`${name} lost the connection of ${failed} requests, which were repeated`]
      : []),
  ]
}

async function waiters(bench: Bench, protocol: Protocol): Promise<Row[]> {
  leaveMeasuredCore()
  const plan = waitersOf(bench, protocol)
  const results = new Map<string, Change[]>()
  for (const contender of await contendersOf(bench, protocol)) {
    results.set(contender.name, await runWaiters(contender, plan, bench.rounds))
  }
  return [
    {
      measure: `${protocol}: ${plan.waiters} waiters have a change of a service of ${plan.instances} instances`,
      ...compared(results, (change) => change.afterMs),
      targets: targetsOf(results, (change) => change.afterMs, { ratioMax: CHANGE_RATIO_MAX }),
      details: detailsOf(results, ['afterMs', 'cpuMs']),
    },
  ]
}

function compared<Run>(
  results: Results<Run>,
  timeMs: (run: Run) => number,
): Pick<Row, 'ours' | 'compared'> {
  const [ourRuns = []] = results.values()
  const ours = milliseconds(median(ourRuns.map(timeMs)))
  const others = [...results].slice(1)
  return {
    ours,
    compared: others.flatMap(
      ([name, runs]) => beside(ours, name, median(runs.map(timeMs))).compared,
    ),
  }
}

interface Bound<Run> {
  readonly ratioMax: number
  /** Default: the same time as ours. */
  readonly theirsMs?: (run: Run) => number
  readonly where?: string
}

/** Only the rows beside Consul have targets. */
function targetsOf<Run>(
  results: Results<Run>,
  timeMs: (run: Run) => number,
  { ratioMax, theirsMs = timeMs, where = '' }: Bound<Run>,
): NonNullable<Row['targets']> {
  const [ours = []] = results.values()
  const theirs = results.get('Consul')
  if (!theirs) return []
  const isMet = median(ours.map(timeMs)) <= ratioMax * median(theirs.map(theirsMs))
  return [{ text: `≤ ${ratioMax} × Consul${where}`, isMet }]
}

/** Lists the figures of each run. */
function detailsOf<Field extends string>(
  results: Results<Readonly<Record<Field, number>>>,
  fields: readonly Field[],
): Row['details'] {
  const textOf = (runs: readonly Readonly<Record<Field, number>>[]): string =>
    fields
      .map((field) => [field, ...runs.map((run) => numberText(run[field]))].join(' '))
      .join(', ')
  return Object.fromEntries([...results].map(([name, runs]) => [name, textOf(runs)]))
}
