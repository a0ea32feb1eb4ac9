/**
 * The cost of the checks of persistent instances, beside that of the checks of a Consul agent.
 *
 * @module
 */

import { API_BASE, LIMITS, type RegistrationsAnswer } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { TargetCounts, TargetPorts } from '../drivers/check-targets.ts'
import {
  DRIVER_CORE,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { CONSUL_ADVICE, consulVersion, startConsul } from '../tools/consul.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import { startOurNode } from '../tools/our-node.ts'

const INTERVAL_MS = 10_000
const TIMEOUT_MS = 3_000
const HANGING_EVERY = 10
const CORE_MAX = 0.5
const LATE_MAX_MS = 1_000
const REPORT_WITHIN_MS = 30_000
const never = new AbortController().signal

interface Checker extends AsyncDisposable {
  readonly pid: number
}

interface Measured extends TargetCounts {
  readonly core: number
}

async function run({ quick, note }: Bench): Promise<Row[]> {
  const count = quick ? 1_000 : 10_000
  const ours = await measure(count, startOurs)
  const hasConsul = (await consulVersion()) !== undefined
  if (!hasConsul) note(CONSUL_ADVICE)
  const theirs = hasConsul ? await measure(count, startTheirs) : undefined
  const lateMs = ({ longestGapMs }: Measured) => Math.round(longestGapMs - INTERVAL_MS)
  const isComplete = ours.answered + ours.hung >= 2 * count * 0.98
  return [
    {
      measure: `${count} HTTP checks every 10 s, of which a tenth hang: share of a core`,
      ours: { value: ours.core, unit: '' },
      ...(theirs && { theirs: { value: theirs.core, unit: '' }, ratio: ours.core / theirs.core }),
      targets: [{ text: `≤ ${CORE_MAX}`, isMet: ours.core <= CORE_MAX && isComplete }],
      details: {
        checks: ours.answered + ours.hung,
        ...(theirs && { consulChecks: theirs.answered + theirs.hung }),
      },
    },
    {
      measure: 'longest delay of a check whose target answers',
      ours: { value: lateMs(ours), unit: ' ms' },
      ...(theirs && { theirs: { value: lateMs(theirs), unit: ' ms' } }),
      targets: [{ text: `≤ ${LATE_MAX_MS} ms`, isMet: lateMs(ours) <= LATE_MAX_MS }],
      details: {},
    },
  ]
}

/** Measures two intervals, after one in which the checks begin. */
async function measure(
  count: number,
  start: (urls: readonly string[]) => Promise<Checker>,
): Promise<Measured> {
  await using targets = new Driver('check-targets', DRIVER_CORE, {})
  const { answering, hanging } = await targets.report<TargetPorts>('ports', REPORT_WITHIN_MS)
  const urls = Array.from({ length: count }, (_, at) => {
    return `http://127.0.0.1:${at % HANGING_EVERY === 0 ? hanging : answering}/${at}`
  })
  await using checker = await start(urls)
  await systemClock.sleep(INTERVAL_MS + TIMEOUT_MS, never)
  targets.send('begin')
  const used = cpuUse(checker.pid)
  await systemClock.sleep(2 * INTERVAL_MS, never)
  const core = used().process
  targets.send('end')
  return { core, ...(await targets.report<TargetCounts>('counts', REPORT_WITHIN_MS)) }
}

async function startOurs(urls: readonly string[]): Promise<Checker> {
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

/** The services are in its configuration, since its API takes longer for each further one. */
function startTheirs(urls: readonly string[]): Promise<Checker> {
  const services = urls.map((http, at) => ({
    name: `s${at % 100}`,
    id: `i${at}`,
    check: { http, interval: `${INTERVAL_MS}ms`, timeout: `${TIMEOUT_MS}ms` },
  }))
  return startConsul(MEASURED_CORE, { services })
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
