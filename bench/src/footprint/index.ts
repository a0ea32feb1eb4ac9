/**
 * The resident memory of a node, the agent and `rollcall register`, beside the last release.
 *
 * @module
 */

import { API_BASE, MACHINE_SERVICE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Child, until } from '@rollcall/runtime/testing'
import { median } from '../clients/contest.ts'
import { INSTANCE, jsonCall, registration } from '../clients/node.ts'
import { requestOf, type Request } from '../clients/requests.ts'
import { catalogRegistration } from '../peers/consul-requests.ts'
import { askEach, FIRST_BUILD, instancesIn } from '../peers/duel.ts'
import { baselineOf } from '../storm/contenders.ts'
import { beside, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { startOurNode } from '../tools/our-node.ts'
import { residentMiB } from '../tools/resident-memory.ts'

/** Returns the resident MiB of a process of `bench.command`. */
type Measure = (bench: Bench) => Promise<number>

const AT_REST_AFTER_MS = 5_000
const never = new AbortController().signal
const NATIVE = requestOf('SDK', jsonCall('PUT', INSTANCE, registration()))
const REGISTER = ['register', 'orders', '--address', 'http://127.0.0.1:8080']

export const footprintScenarios: readonly Scenario[] = [
  scenarioOf('empty', 'an empty node', (bench) => ofNode(bench)),
  scenarioOf('instances', 'a node with instances', (bench) => ofNode(bench, NATIVE)),
  scenarioOf('consul', 'a node with Consul registrations', (bench) =>
    ofNode(bench, catalogRegistration(FIRST_BUILD)),
  ),
  scenarioOf('agent', 'the agent', (bench) => ofClient(bench, ['agent'], MACHINE_SERVICE)),
  scenarioOf('register', 'rollcall register', (bench) => ofClient(bench, REGISTER, 'orders')),
]

function scenarioOf(name: string, subject: string, measure: Measure): Scenario {
  const about = `resident memory of ${subject}`
  const run = async (bench: Bench): Promise<Row[]> => {
    const baseline = await baselineOf(bench)
    const ours: number[] = []
    const theirs: number[] = []
    while (ours.length < bench.rounds) {
      ours.push(await measure(bench))
      theirs.push(await measure({ ...bench, command: baseline.command }))
    }
    const figures = beside({ value: median(ours), unit: ' MiB' }, baseline.name, median(theirs))
    const details = { least: Math.min(...ours), most: Math.max(...ours) }
    return [{ measure: about, ...figures, details }]
  }
  return { name, about, run }
}

async function ofNode(bench: Bench, filling?: Request): Promise<number> {
  await using node = await startOurNode({ core: 'any', command: bench.command, collects: false })
  const { url, pid } = node
  if (filling) await askEach({ url, pid, count: instancesIn(bench) }, filling)
  await systemClock.sleep(AT_REST_AFTER_MS, never)
  return residentMiB(pid)
}

/** `service`: the service in which the command registers an instance. */
async function ofClient(bench: Bench, args: readonly string[], service: string): Promise<number> {
  await using node = await startOurNode({ core: 'any' })
  await using client = new Child({ args: [bench.command, ...args, '--server', node.url] })
  await until(`${service} has an instance`, async () => {
    const answer = await fetch(`${node.url}${API_BASE}/services/${service}`)
    return (await answer.text()).includes('"status":"up"') || undefined
  })
  await systemClock.sleep(AT_REST_AFTER_MS, never)
  return residentMiB(client.pid)
}
