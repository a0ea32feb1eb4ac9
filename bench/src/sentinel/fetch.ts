/**
 * How far `rollcall sentinel fetch` is behind many busy machines, and whether its memory is level.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { pause, systemClock } from '@rollcall/runtime'
import { Child } from '@rollcall/runtime/testing'
import type { LogsInput } from '../drivers/sentinel/sentinel-logs.ts'
import {
  atMost,
  DRIVER_CORE,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUseOfAll } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import { startOurNode } from '../tools/our-node.ts'
import { quantile } from '../tools/quantile.ts'
import { residentMiB } from '../tools/resident-memory.ts'
import { openFolder, openPrometheus, type Fleet, type WatchedStore } from './stores.ts'

interface Run {
  readonly into: string
  readonly open: (fleet: Fleet) => Promise<WatchedStore>
  readonly minutes: number
}

const BEHIND_MAX_MS = 5_000
const LOOK_EVERY_MS = 300
/** The machines appear within 10 s, and the fetchers then read what these have logged so far. */
const START_MS = { least: 30_000, most: 120_000 }
/** The last third of a run may need this much more memory than the middle one. */
const GROWTH_MAX = 1.05
const SOAK_MINUTES = 30

async function run(
  { quick, command, profile }: Bench,
  { into, open, minutes }: Run,
): Promise<Row[]> {
  const machines = quick ? 200 : 2_000
  await using node = await startOurNode({ core: DRIVER_CORE, profile })
  const given: LogsInput = { url: node.url, machines, apps: 20, resources: 20 }
  await using logs = new Driver('sentinel/sentinel-logs', DRIVER_CORE, given)
  const firstMs = await logs.report<number>('first second', START_MS.most)
  await using store = await open({ machines, firstMs })
  const args = [command, 'sentinel', 'fetch', '--server', node.url, ...store.args]
  await using pool = new Child({ args, core: MEASURED_CORE })
  /** The age of the end of the oldest second that some machine lacks. */
  const behindMs = async (): Promise<number> => {
    const toMs = await store.completeToMs()
    return systemClock.wallMs() - toMs - 1_000
  }
  // A command that does not catch up is measured all the same.
  do await pause(systemClock, 1_000)
  while (
    systemClock.wallMs() < firstMs + START_MS.least ||
    (systemClock.wallMs() < firstMs + START_MS.most && (await behindMs()) > BEHIND_MAX_MS)
  )

  const pids = [pool.pid, ...childrenOf(pool.pid)]
  const used = cpuUseOfAll(pids)
  const [delaysMs, memoryMiB]: [number[], number[]] = [[], []]
  const untilMs = systemClock.monotonicMs() + (quick ? 10_000 : minutes * 60_000)
  while (systemClock.monotonicMs() < untilMs) {
    delaysMs.push(await behindMs())
    memoryMiB.push(pids.reduce((sum, pid) => sum + residentMiB(pid), 0))
    await pause(systemClock, LOOK_EVERY_MS)
  }
  const { process: cpu, cores } = used()
  await pool.stop()
  await node.stop()
  const warnings = pool.stderr.filter((line) => !/^(Fetches|Runs) /.test(line))
  delaysMs.sort((a, b) => a - b)
  const [, middleMiB = 0, lastMiB = 0] = meansOfThirds(memoryMiB)
  const delay: Row = {
    measure: `${machines} machines with 20 resources, into ${into}: the most that it is behind`,
    ...atMost(Math.round(quantile(delaysMs, 1)), BEHIND_MAX_MS, ' ms'),
    notes: warnings.slice(0, 3),
    details: {
      medianMs: Math.round(quantile(delaysMs, 0.5)),
      p99Ms: Math.round(quantile(delaysMs, 0.99)),
      fetchers: pids.length - 1,
      driverCoreBusy: cores[DRIVER_CORE] ?? Number.NaN,
    },
  }
  const costs: Row[] = [
    { measure: `into ${into}: share of the core`, ours: { value: cpu, unit: '' }, details: {} },
    {
      measure: `into ${into}: resident memory`,
      ours: { value: lastMiB, unit: ' MiB' },
      details: {},
    },
  ]
  const growth: Row = {
    measure: `memory of its processes in the last third of ${minutes} min, by that in the middle one`,
    ...atMost(Math.round((1_000 * lastMiB) / middleMiB) / 1_000, GROWTH_MAX, ''),
    details: { middleMiB: Math.round(middleMiB), lastMiB: Math.round(lastMiB) },
  }
  return minutes < SOAK_MINUTES ? [delay, ...costs] : [delay, ...costs, growth]
}

function childrenOf(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
  return text.split(' ').filter(Boolean).map(Number)
}

function meansOfThirds(values: readonly number[]): number[] {
  const length = Math.floor(values.length / 3)
  return [0, 1, 2].map(
    (at) => values.slice(at * length, (at + 1) * length).reduce((a, b) => a + b, 0) / length,
  )
}

function scenariosFor(minutes: number): Scenario[] {
  const scenario = (name: string, into: string, open: Run['open']): Scenario => ({
    name,
    about: `one core fetches the metrics of 2,000 machines into ${into}, for ${minutes} min`,
    run: (bench) => run(bench, { into, open, minutes }),
  })
  return [
    scenario('fetch-folder', 'a folder', openFolder),
    scenario('fetch-remote', 'Prometheus', openPrometheus),
  ]
}

export const fetchScenarios: readonly Scenario[] = scenariosFor(2)
export const fetchSoakScenarios: readonly Scenario[] = scenariosFor(SOAK_MINUTES)
