/**
 * The CPU time of the agent on a machine with 1,000 processes and 100 HTTP checks. If Consul is
 * installed, it runs the same checks at the same time.
 *
 * @module
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { API_BASE, type Instance } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Child, until } from '@rollcall/runtime/testing'
import { beside, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { CONSUL_ADVICE, consulVersion, startConsul, type Consul } from '../tools/consul.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode } from '../tools/our-node.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'

const PROCESSES = 1_000
const CHECKS = 100
const TARGET_PERCENT = 2
const INTERVAL_MS = 10_000
const never = new AbortController().signal

export const agentScenarios: readonly Scenario[] = [
  { name: 'agent', about: '1,000 processes and 100 HTTP checks', run: measure },
]

async function measure({ command, quick, note }: Bench): Promise<Row[]> {
  await using started = new Leftovers()
  const folder = started.use(await temporaryFolder()).path
  const args = [join(import.meta.dirname, 'processes.pl'), String(PROCESSES), String(CHECKS)]
  const processes = started.use(new Child({ program: 'perl', args, hasInput: true }))
  await until('all listeners run', () => processes.stdout.length === CHECKS || undefined)
  const ports = processes.stdout.map((line) => Number(line.replace('port ', '')))

  const node = started.use(await startOurNode({ core: 'any' }))
  const rules = join(folder, 'rules.json')
  const ruleOf = (port: number) => ({ match: { port }, name: 'checked', checks: ['http:/health'] })
  writeFileSync(rules, JSON.stringify({ rules: ports.map(ruleOf) }))
  const agent = started.use(
    new Child({ args: [command, 'agent', '--server', node.url, '--config', rules] }),
  )
  const version = await consulVersion()
  if (version === undefined) note(CONSUL_ADVICE)
  const consul = version === undefined ? undefined : started.use(await checkingConsul(ports))
  await systemClock.sleep(INTERVAL_MS, never)
  if (agent.hasEnded) throw new Error(`The agent has ended:\n${agent.output}`)
  await expectUp(node.url, 'checked', CHECKS)

  const intervals = quick ? 2 : 6
  const [ours, theirs] = [cpuUse(agent.pid), consul && cpuUse(consul.pid)]
  await systemClock.sleep(intervals * INTERVAL_MS, never)
  const steady = rowOf('CPU of the agent, 1,000 processes and 100 checks', ours().process)
  const compared = theirs && beside(steady.ours, 'Consul', 100 * theirs().process)

  const changing = cpuUse(agent.pid)
  for (let added = 0; added < intervals; added += 1) {
    processes.send('')
    await systemClock.sleep(INTERVAL_MS, never)
  }
  const withChanges = rowOf('the same with a new listener every 10 s', changing().process)
  await expectUp(node.url, 'checked', CHECKS)
  await expectUp(node.url, 'processes', intervals)
  return [{ ...steady, ...compared }, withChanges]
}

async function expectUp(url: string, service: string, count: number): Promise<void> {
  await until(`${count} instances of ${service} are up`, async () => {
    const answer = await fetch(`${url}${API_BASE}/services/${service}`)
    const { instances = [] } = (await answer.json()) as { instances?: readonly Instance[] }
    return instances.filter(({ status }) => status === 'up').length === count || undefined
  })
}

function rowOf(measure: string, share: number): Row {
  const value = 100 * share
  const targets = [{ text: `≤ ${TARGET_PERCENT} %`, isMet: value <= TARGET_PERCENT }]
  return { measure, ours: { value, unit: ' %' }, targets, details: {} }
}

/** Starts a Consul with a service and a check for each port, and waits until all pass. */
async function checkingConsul(ports: readonly number[]): Promise<Consul> {
  await using started = new Leftovers()
  const services = ports.map((port) => ({
    id: String(port),
    name: 'checked',
    port,
    check: { http: `http://127.0.0.1:${port}/health`, interval: '10s' },
  }))
  const consul = started.use(await startConsul('any', { services }))
  await until('the checks of Consul pass', async () => {
    const answer = await fetch(`${consul.url}/v1/health/service/checked?passing`)
    return ((await answer.json()) as readonly unknown[]).length === ports.length || undefined
  })
  started.move()
  return consul
}
