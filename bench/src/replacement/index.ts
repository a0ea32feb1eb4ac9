/**
 * A large cluster through the restart of one node and the replacement of another, in turns with a
 * cluster of the last release.
 *
 * @module
 */

import { baselineOf } from '../storm/contenders.ts'
import { isSelected, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { rowsOf, type Rounds } from './rows.ts'
import { runReplacement } from './run.ts'

const SIZES = { 'replacement-200k': 200_000, 'replacement-million': 1_000_000 }
const TTL_MS = 90_000
/** Longer than the interval of renewals, so that all clients of the node move. */
const ABSENT_MS = 35_000
/** After the loss of their home, instances are hidden when a ttl and 5 s have passed. */
const SETTLE_MS = TTL_MS + 10_000
const QUICK = { instances: 20_000, absentMs: 0, settleMs: 0 }

export const replacement: Scenario = {
  name: 'replacement',
  about: 'three nodes with many instances, of which one restarts and one is replaced',
  parts: Object.keys(SIZES),
  async run(bench: Bench): Promise<Row[]> {
    const rows: Row[] = []
    for (const [name, instances] of Object.entries(SIZES)) {
      if (isSelected(bench.only, name)) rows.push(...rowsOf(await runRounds(bench, instances)))
    }
    return rows
  },
}

async function runRounds(bench: Bench, instances: number): Promise<Rounds> {
  const { command, profile, note, quick } = bench
  const extent = quick ? QUICK : { instances, absentMs: ABSENT_MS, settleMs: SETTLE_MS }
  const plan = { ...extent, ttlMs: TTL_MS, countsBytes: true, note }
  const baseline = bench.alone ? undefined : await baselineOf(bench)
  const rounds: Rounds = { instances: plan.instances, ours: [], theirs: [], name: baseline?.name }
  for (let round = 1; round <= bench.rounds; round += 1) {
    note(`round ${round}`)
    const settleMs = round === bench.rounds ? plan.settleMs : 0
    rounds.ours.push(await runReplacement({ ...plan, settleMs, command, profile }))
    if (!baseline) continue
    note(`round ${round} of ${baseline.name}`)
    rounds.theirs.push(await runReplacement({ ...plan, settleMs: 0, command: baseline.command }))
  }
  return rounds
}
