/**
 * The cost of the checks of persistent instances.
 *
 * @module
 */

import { API_BASE, LIMITS, type RegistrationsAnswer } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { TargetCounts, TargetPorts } from '../drivers/instances/check-targets.ts'
import {
  DRIVER_CORE,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'

const INTERVAL_MS = 10_000
const TIMEOUT_MS = 3_000
const HANGING_EVERY = 10
const CORE_MAX = 0.5
const LATE_MAX_MS = 1_000
const REPORT_WITHIN_MS = 30_000
const never = new AbortController().signal

interface Measured extends TargetCounts {
  readonly core: number
}

async function run({ quick }: Bench): Promise<Row[]> {
  const count = quick ? 1_000 : 10_000
  const ours = await measure(count)
  const lateMs = ({ longestGapMs }: Measured) => Math.round(longestGapMs - INTERVAL_MS)
  const isComplete = ours.answered + ours.hung >= 2 * count * 0.98
  return [
    {
      measure: `${count} HTTP checks every 10 s, of which a tenth hang: share of a core`,
      ours: { value: ours.core, unit: '' },
      targets: [{ text: `≤ ${CORE_MAX}`, isMet: ours.core <= CORE_MAX && isComplete }],
      details: {
        checks: ours.answered + ours.hung,
      },
    },
    {
      measure: 'longest delay of a check whose target answers',
      ours: { value: lateMs(ours), unit: ' ms' },
      targets: [{ text: `≤ ${LATE_MAX_MS} ms`, isMet: lateMs(ours) <= LATE_MAX_MS }],
      details: {},
    },
  ]
}

/** Measures two intervals, after one in which the checks begin. */
async function measure(count: number): Promise<Measured> {
  await using targets = new Driver('instances/check-targets', DRIVER_CORE, {})
  const { answering, hanging } = await targets.report<TargetPorts>('ports', REPORT_WITHIN_MS)
  const urls = Array.from({ length: count }, (_, at) => {
    return `http://127.0.0.1:${at % HANGING_EVERY === 0 ? hanging : answering}/${at}`
  })
  await using checker = await startChecking(urls)
  await systemClock.sleep(INTERVAL_MS + TIMEOUT_MS, never)
  targets.send('begin')
  const used = cpuUse(checker.pid)
  await systemClock.sleep(2 * INTERVAL_MS, never)
  const core = used().process
  targets.send('end')
  return { core, ...(await targets.report<TargetCounts>('counts', REPORT_WITHIN_MS)) }
}

async function startChecking(urls: readonly string[]): Promise<OurNode> {
  const node = await startOurNode({ core: MEASURED_CORE })
  const instances = urls.map((target, at) => ({
    service: `s${at % 100}`,
    id: `i${at}`,
    addresses: [new URL(target).origin],
    persistent: true,
    checks: [{ target, intervalMs: INTERVAL_MS, timeoutMs: TIMEOUT_MS }],
  }))
  for (let at = 0; at < instances.length; at += LIMITS.registrationsMax) {
    const some = { instances: instances.slice(at, at + LIMITS.registrationsMax) }
    const answer = await put(`${node.url}${API_BASE}/instances`, some)
    const { refused } = JSON.parse(answer) as RegistrationsAnswer
    if (refused > 0) throw new Error(`The node has refused ${refused} registrations.`)
  }
  return node
}

async function put(url: string, body: object): Promise<string> {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(url, { method: 'PUT', headers, body: JSON.stringify(body) })
  if (!answer.ok) throw new Error(`PUT ${url} was answered with ${answer.status}.`)
  return await answer.text()
}

export const checkScenarios: readonly Scenario[] = [
  { name: 'checks', about: 'one node checks 10,000 persistent instances', run },
]
