/**
 * The guard: the main calls, the storms, the waiters and a sync, each beside the last release and the
 * fastest one. It fails if one of them is more than a tenth worse.
 *
 * @module
 */

import { cpuUsTogether, untilIdle, type CountingSide } from '../clients/contest.ts'
import { askEach, FIRST_BUILD, sideOf } from '../peers/duel.ts'
import { querySide } from '../peers/nacos-grpc.ts'
import { registration as nacosRegistration } from '../peers/nacos-requests.ts'
import { runSync } from '../replacement/sync.ts'
import { leaveMeasuredCore, ourNode } from '../suite/measures.ts'
import { isSelected, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { baselineOf, ourContender, type Contender } from '../storm/contenders.ts'
import type { Protocol } from '../storm/protocols.ts'
import { runStorm, runWaiters, stormOf, waitersOf } from '../storm/runs.ts'
import { GUARDED, INSTANCES, type GuardedProtocol } from './calls.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { FASTEST } from '../../../scripts/programs/fastest-releases.ts'
import { verdictOf, type Baseline, type Costs } from './verdict.ts'

const WARM_UP_SECONDS = { quick: 1, full: 6 }
/** CPU time has a resolution of 10 ms. */
const SECONDS_MIN = 3
const APPLICATIONS = 1_000
/**
 * A change takes twice as long if a garbage collection falls into it, as it does for about every
 * second change. A median would only tell which kind was in the majority, so the row takes the mean.
 */
const CHANGES = 8
const SYNCED_INSTANCES = { quick: 5_000, full: 50_000 }

export const guardScenarios: readonly Scenario[] = [
  ...GUARDED.map((protocol) => ({
    name: protocol.name,
    about: 'the CPU time of frequent calls',
    parts: protocol.calls.map(({ name }) => `${protocol.name}-${name}`),
    run: (bench: Bench) => calls(bench, protocol),
  })),
  ...(['consul', 'native', 'nacos'] as const).map((protocol) => ({
    name: `storm-${protocol}`,
    about: 'one application starts each millisecond',
    run: (bench: Bench) => storm(bench, protocol),
  })),
  { name: 'waiters', about: 'a change of a large service reaches its waiters', run: waiters },
  { name: 'grpc', about: "the CPU time of a query on Nacos' gRPC", run: grpcQueries },
  { name: 'sync', about: 'a new node copies the instances of its peer', run: sync },
].map((scenario) => Object.assign(scenario, { failsIfMissed: true }))

/** The baselines of a scenario, and the commands to measure: ours, and then that of each baseline. */
interface Field {
  readonly baselines: readonly Baseline[]
  readonly commands: readonly string[]
}

async function fieldOf(bench: Bench, scenario: string): Promise<Field> {
  const releases: (Baseline & { readonly command: string })[] = [await baselineOf(bench)]
  const fastest = FASTEST[scenario]
  if (fastest && bench.baseline === undefined)
    releases.push({ ...fastest, ...(await baselineOf(bench, fastest.release)) })
  return {
    baselines: releases,
    commands: [bench.command, ...releases.map(({ command }) => command)],
  }
}

async function calls(bench: Bench, protocol: GuardedProtocol): Promise<Row[]> {
  leaveMeasuredCore()
  const { baselines, commands } = await fieldOf(bench, protocol.name)
  const { instances: count = INSTANCES } = protocol
  await using nodes = new Leftovers()
  const parties = await inSequence(commands, async (command) => {
    const { url, pid } = nodes.use(await ourNode({ ...bench, command }, { collects: false }))
    return { url, pid, count }
  })
  await Promise.all(parties.map((party) => askEach(party, protocol.filling)))
  const rows: Row[] = []
  for (const call of protocol.calls) {
    if (!isSelected(bench.only, `${protocol.name}-${call.name}`)) continue
    const sides = await Promise.all(parties.map((party) => sideOf(bench, party, call)))
    rows.push(await cpuRow(bench, sides, { what: `${protocol.name}, ${call.name}`, baselines }))
    for (const { pid } of parties) await untilIdle(pid)
  }
  return rows
}

async function grpcQueries(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  const { baselines, commands } = await fieldOf(bench, 'grpc')
  await using nodes = new Leftovers()
  const parties = await inSequence(commands, async (command) => {
    const { url, pid, grpcPort } = nodes.use(await ourContender({ ...bench, command }).start())
    return { url, pid, grpcPort, count: INSTANCES }
  })
  await Promise.all(parties.map((party) => askEach(party, nacosRegistration(FIRST_BUILD))))
  return [await cpuRow(bench, parties.map(querySide), { what: 'nacos, query by gRPC', baselines })]
}

/** `sides`: our node, and then each baseline. */
async function cpuRow(
  bench: Bench,
  sides: readonly CountingSide[],
  { what, baselines }: { readonly what: string; readonly baselines: readonly Baseline[] },
): Promise<Row> {
  await cpuUsTogether(sides, WARM_UP_SECONDS[bench.quick ? 'quick' : 'full'])
  return await verdictOf({
    measure: `${what}: CPU time`,
    unit: ' µs',
    baselines,
    rounds: bench.rounds,
    measureRound: () => cpuUsTogether(sides, Math.max(bench.seconds, SECONDS_MIN)),
  })
}

async function sync(bench: Bench): Promise<Row[]> {
  const { baselines, commands } = await fieldOf(bench, 'sync')
  const instances = SYNCED_INSTANCES[bench.quick ? 'quick' : 'full']
  const measureRound = (): Promise<Costs> =>
    inSequence(commands, (command) => runSync(command, instances))
  const measure = `a new node copies ${instances} instances: CPU time of both nodes`
  return [await verdictOf({ measure, unit: ' ms', baselines, rounds: bench.rounds, measureRound })]
}

function storm(bench: Bench, protocol: Protocol): Promise<Row[]> {
  const plan = stormOf(bench, protocol, APPLICATIONS)
  const measure = `${protocol}, ${plan.applications} applications: all have started after`
  const names = { scenario: `storm-${protocol}`, measure }
  return inTurns(bench, names, async (contender) => {
    const { afterMs, failed } = await runStorm(contender, plan)
    if (failed > 0)
      throw new Error(`${contender.name} has lost the connection of ${failed} requests.`)
    return afterMs
  })
}

function waiters(bench: Bench): Promise<Row[]> {
  const plan = waitersOf(bench, 'consul')
  const names = { scenario: 'waiters', measure: `consul: ${plan.waiters} waiters have a change` }
  return inTurns(bench, names, async (contender) => {
    const changes = await runWaiters(contender, plan, CHANGES)
    return changes.reduce((sum, { afterMs }) => sum + afterMs, 0) / changes.length
  })
}

/** In each round, all nodes start anew, one after the other. */
async function inTurns(
  bench: Bench,
  { scenario, measure }: Readonly<Record<'scenario' | 'measure', string>>,
  timeMs: (contender: Contender) => Promise<number>,
): Promise<Row[]> {
  leaveMeasuredCore()
  const { baselines, commands } = await fieldOf(bench, scenario)
  const measureRound = (): Promise<Costs> =>
    inSequence(commands, (command) => timeMs(ourContender({ ...bench, command })))
  return [await verdictOf({ measure, unit: ' ms', baselines, rounds: bench.rounds, measureRound })]
}

async function inSequence<T>(
  commands: readonly string[],
  run: (command: string) => Promise<T>,
): Promise<T[]> {
  const results: T[] = []
  for (const command of commands) results.push(await run(command))
  return results
}
