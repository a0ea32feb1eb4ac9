/**
 * How fast a change of Sentinel's rules reaches many machines.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import type { Arrivals, MachinesInput } from '../drivers/sentinel/sentinel-machines.ts'
import {
  DRIVER_CORE,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import { startOurNode } from '../tools/our-node.ts'

const CHANGE_MAX_MS = 5_000
const REPORT_WITHIN_MS = 120_000
const REST_MS = 10_000

async function run({ quick }: Bench): Promise<Row[]> {
  const count = quick ? 200 : 2_000
  await using node = await startOurNode({ core: MEASURED_CORE })
  const given: MachinesInput = { url: node.url, count }
  await using machines = new Driver('sentinel/sentinel-machines', DRIVER_CORE, given)
  const { changesMs, current } = await machines.report<Arrivals>('arrivals', REPORT_WITHIN_MS)
  const used = cpuUse(node.pid)
  await systemClock.sleep(REST_MS, new AbortController().signal)
  const slowestMs = Math.round(Math.max(...changesMs))
  return [
    {
      measure: `${count} machines, of which a tenth hang: a change of rules reaches all others`,
      ours: { value: slowestMs, unit: ' ms' },
      targets: [{ text: `≤ ${CHANGE_MAX_MS} ms`, isMet: slowestMs <= CHANGE_MAX_MS }],
      details: { fastestMs: Math.round(Math.min(...changesMs)), current },
    },
    {
      measure: 'their heartbeats and comparisons without a change: share of a core',
      ours: { value: used().process, unit: '' },
      targets: [],
      details: {},
    },
  ]
}

export const sentinelScenarios: readonly Scenario[] = [
  { name: 'rules', about: 'one node sends rules to 2,000 machines of Sentinel', run },
]
