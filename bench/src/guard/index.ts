/**
 * The guard: the main calls, the storms, the waiters and a sync, each beside a release. It fails if one of
 * them is more than a tenth worse.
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
import { baselineOf, ourContender, releaseContender, type Contender } from '../storm/contenders.ts'
import type { Protocol } from '../storm/protocols.ts'
import { runStorm, runWaiters, stormOf, waitersOf } from '../storm/runs.ts'
import { GUARDED, INSTANCES, type GuardedProtocol } from './calls.ts'
import { verdictOf, type Costs } from './verdict.ts'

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

async function calls(bench: Bench, protocol: GuardedProtocol): Promise<Row[]> {
  leaveMeasuredCore()
  const { name: release, command } = await baselineOf(bench, protocol.release)
  await using ours = await ourNode(bench, { collects: false })
  await using theirs = await ourNode({ ...bench, command }, { collects: false })
  const { instances: count = INSTANCES } = protocol
  const parties = [ours, theirs].map(({ url, pid }) => ({ url, pid, count }))
  await Promise.all(parties.map((party) => askEach(party, protocol.filling)))
  const rows: Row[] = []
  for (const call of protocol.calls) {
    if (!isSelected(bench.only, `${protocol.name}-${call.name}`)) continue
    const sides = await Promise.all(parties.map((party) => sideOf(bench, party, call)))
    rows.push(await cpuRow(bench, sides, { what: `${protocol.name}, ${call.name}`, release }))
    for (const { pid } of parties) await untilIdle(pid)
  }
  return rows
}

async function grpcQueries(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  const release = await releaseContender(bench)
  await using ours = await ourContender(bench).start()
  await using theirs = await release.start()
  const parties = [ours, theirs].map(({ url, pid, grpcPort }) => {
    return { url, pid, grpcPort, count: INSTANCES }
  })
  await Promise.all(parties.map((party) => askEach(party, nacosRegistration(FIRST_BUILD))))
  const names = { what: 'nacos, query by gRPC', release: release.name }
  return [await cpuRow(bench, parties.map(querySide), names)]
}

/** `sides`: our node, and then the release. */
async function cpuRow(
  bench: Bench,
  sides: readonly CountingSide[],
  { what, release }: Readonly<Record<'what' | 'release', string>>,
): Promise<Row> {
  await cpuUsTogether(sides, WARM_UP_SECONDS[bench.quick ? 'quick' : 'full'])
  const measureRound = async (): Promise<Costs> => {
    const seconds = Math.max(bench.seconds, SECONDS_MIN)
    const [our = Number.NaN, their = Number.NaN] = await cpuUsTogether(sides, seconds)
    return [our, their]
  }
  const { rounds } = bench
  return await verdictOf({
    measure: `${what}: CPU time`,
    unit: ' µs',
    release,
    rounds,
    measureRound,
  })
}

async function sync(bench: Bench): Promise<Row[]> {
  const { name: release, command } = await baselineOf(bench)
  const instances = SYNCED_INSTANCES[bench.quick ? 'quick' : 'full']
  const measureRound = async (): Promise<Costs> => [
    await runSync(bench.command, instances),
    await runSync(command, instances),
  ]
  const measure = `a new node copies ${instances} instances: CPU time of both nodes`
  return [await verdictOf({ measure, unit: ' ms', release, rounds: bench.rounds, measureRound })]
}

function storm(bench: Bench, protocol: Protocol): Promise<Row[]> {
  const plan = stormOf(bench, protocol, APPLICATIONS)
  const measure = `${protocol}, ${plan.applications} applications: all have started after`
  return inTurns(bench, measure, async (contender) => (await runStorm(contender, plan)).afterMs)
}

function waiters(bench: Bench): Promise<Row[]> {
  const plan = waitersOf(bench, 'consul')
  return inTurns(bench, `consul: ${plan.waiters} waiters have a change`, async (contender) => {
    const changes = await runWaiters(contender, plan, CHANGES)
    return changes.reduce((sum, { afterMs }) => sum + afterMs, 0) / changes.length
  })
}

/** In each round, both nodes start anew, one after the other. */
async function inTurns(
  bench: Bench,
  measure: string,
  timeMs: (contender: Contender) => Promise<number>,
): Promise<Row[]> {
  leaveMeasuredCore()
  const [ours, release] = [ourContender(bench), await releaseContender(bench)]
  const measureRound = async (): Promise<Costs> => [await timeMs(ours), await timeMs(release)]
  const { rounds } = bench
  return [await verdictOf({ measure, unit: ' ms', release: release.name, rounds, measureRound })]
}
