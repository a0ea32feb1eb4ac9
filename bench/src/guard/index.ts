/**
 * The guard: the main calls, the storm and the waiters beside the last release. It fails if one of them
 * is more than a tenth worse.
 *
 * @module
 */

import { cpuUsTogether, untilIdle } from '../clients/contest.ts'
import { askEach, sideOf } from '../peers/duel.ts'
import { leaveMeasuredCore, ourNode } from '../suite/measures.ts'
import { isSelected, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { lastRelease, ourContender, releaseContender, type Contender } from '../storm/contenders.ts'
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

export const guardScenarios: readonly Scenario[] = [
  ...GUARDED.map((protocol) => ({
    name: protocol.name,
    about: 'the CPU time of frequent calls',
    parts: protocol.calls.map(({ name }) => `${protocol.name}-${name}`),
    run: (bench: Bench) => calls(bench, protocol),
  })),
  ...(['consul', 'native'] as const).map((protocol) => ({
    name: `storm-${protocol}`,
    about: 'one application starts each millisecond',
    run: (bench: Bench) => storm(bench, protocol),
  })),
  { name: 'waiters', about: 'a change of a large service reaches its waiters', run: waiters },
].map((scenario) => Object.assign(scenario, { failsIfMissed: true }))

async function calls(bench: Bench, protocol: GuardedProtocol): Promise<Row[]> {
  leaveMeasuredCore()
  const { name: release, command } = await lastRelease(bench)
  await using ours = await ourNode(bench, { collects: false })
  await using theirs = await ourNode({ ...bench, command }, { collects: false })
  const parties = [ours, theirs].map(({ url, pid }) => ({ url, pid, count: INSTANCES }))
  await Promise.all(parties.map((party) => askEach(party, protocol.filling)))
  const rows: Row[] = []
  for (const call of protocol.calls) {
    if (!isSelected(bench.only, `${protocol.name}-${call.name}`)) continue
    const sides = await Promise.all(parties.map((party) => sideOf(bench, party, call)))
    await cpuUsTogether(sides, WARM_UP_SECONDS[bench.quick ? 'quick' : 'full'])
    const measureRound = async (): Promise<Costs> => {
      const [our = Number.NaN, their = Number.NaN] = await cpuUsTogether(
        sides,
        Math.max(bench.seconds, SECONDS_MIN),
      )
      return [our, their]
    }
    const measure = `${protocol.name}, ${call.name}: CPU time`
    rows.push(
      await verdictOf({ measure, unit: ' µs', release, rounds: bench.rounds, measureRound }),
    )
    for (const { pid } of parties) await untilIdle(pid)
  }
  return rows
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
