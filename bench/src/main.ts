/**
 * `npm run bench`: measures our node and its rivals in turn on the same core, with the load from
 * another core, and prints one table. In the cluster suite and for locks, all processes share all cores.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { ROOT } from '@rollcall/runtime/testing'
import { agentScenarios } from './agent/index.ts'
import { catalogScenarios } from './catalog/index.ts'
import { checkScenarios } from './checks/index.ts'
import { clientScenarios } from './clients/index.ts'
import { clusterScenarios } from './cluster/index.ts'
import { dashboardScenarios } from './dashboard/index.ts'
import { dnsScenarios } from './dns/index.ts'
import { failoverScenario } from './failover/index.ts'
import { footprintScenarios } from './footprint/index.ts'
import { groupScenarios } from './groups/index.ts'
import { guardScenarios } from './guard/index.ts'
import { importScenarios } from './import/index.ts'
import { instanceScenarios } from './instances/index.ts'
import { kubernetesScenarios } from './kubernetes/index.ts'
import {
  hasFailed,
  isSelected,
  type Bench,
  type Report,
  type Row,
  type Scenario,
} from './suite/scenario.ts'
import { parseOptions, USAGE, type Options } from './options.ts'
import { consulScenarios } from './peers/consul.ts'
import { eurekaScenarios } from './peers/eureka.ts'
import { nacosScenarios } from './peers/nacos.ts'
import { resourceScenarios } from './resources/index.ts'
import { fetchScenarios, fetchSoakScenarios } from './sentinel/fetch.ts'
import { sentinelScenarios } from './sentinel/index.ts'
import { millionStallScenarios, stallScenarios } from './stalls/index.ts'
import { settingScenarios } from './stalls/settings.ts'
import { stormScenarios } from './storm/index.ts'
import { exitClean } from './tools/clean-exit.ts'
import { debianTools } from '../../scripts/programs/debian/bench-tools.ts'
import { machineOf } from './tools/machine.ts'
import { lineOf, tableOf } from './tools/table.ts'
import { zoneScenarios } from './zones/index.ts'

const SUITES: Readonly<Record<string, readonly Scenario[]>> = {
  clients: clientScenarios,
  storm: [...stormScenarios, failoverScenario],
  guard: guardScenarios,
  footprint: footprintScenarios,
  settings: settingScenarios,
  stalls: stallScenarios,
  'stalls-million': millionStallScenarios,
  instances: instanceScenarios,
  catalog: catalogScenarios,
  checks: checkScenarios,
  sentinel: [...sentinelScenarios, ...fetchScenarios],
  'sentinel-soak': fetchSoakScenarios,
  cluster: clusterScenarios,
  groups: groupScenarios,
  resources: resourceScenarios,
  import: importScenarios,
  dashboard: dashboardScenarios,
  zones: zoneScenarios,
  agent: agentScenarios,
  dns: dnsScenarios,
  eureka: eurekaScenarios,
  consul: consulScenarios,
  nacos: nacosScenarios,
  kubernetes: kubernetesScenarios,
}

exitClean()
// Clients of etcd keep their connections open.
process.exit(await main())

async function main(): Promise<number> {
  const options = readOptions()
  if (!options) return 2
  const note = (line: string) => {
    console.log(`… ${line}`)
  }
  if (cpus().length < 2) throw new Error('The bench needs two cores: one measures the other.')
  if (options.build) build(note)
  const tools = await debianTools(note)
  const { suite, json, ...given } = options
  const bench: Bench = { ...given, tools, note }
  const chosen = (SUITES[suite] ?? []).filter(({ name, parts = [name] }) =>
    parts.some((part) => isSelected(bench.only, part)),
  )
  const { rows, failed } = await runAll(chosen, bench)
  const report: Report = { machine: machineOf(tools), rows }
  console.log(`\n${report.machine}\n\n${tableOf(rows)}`)
  if (json !== undefined) writeFileSync(json, JSON.stringify(report))
  return failed ? 1 : 0
}

/** Runs the scenarios in sequence. A failed scenario is reported and does not stop the others. */
async function runAll(
  scenarios: readonly Scenario[],
  bench: Bench,
): Promise<{ rows: readonly Row[]; failed: boolean }> {
  const rows: Row[] = []
  let failed = false
  for (const scenario of scenarios) {
    const { name, about, run } = scenario
    bench.note(`${name}: ${about}`)
    try {
      const made = await run(bench)
      rows.push(...made)
      failed ||= hasFailed(scenario, made)
      for (const row of made) console.log(lineOf(row))
    } catch (error) {
      failed = true
      console.error(`${name} failed:`, error)
    }
  }
  return { rows, failed }
}

function readOptions(): Options | undefined {
  const suites = Object.entries(SUITES).map(([name, scenarios]) => [
    name,
    scenarios.flatMap((scenario) => scenario.parts ?? scenario.name),
  ])
  try {
    return parseOptions(
      process.argv.slice(2),
      Object.fromEntries(suites) as Record<string, readonly string[]>,
    )
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`)
    return undefined
  }
}

function build(note: (line: string) => void): void {
  note('compiling what changed')
  const steps = [
    ['node_modules/typescript-native/bin/tsc', '-b', 'tsconfig.build.json'],
    ['scripts/bundle.mjs'],
  ]
  for (const args of steps) execFileSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' })
}
