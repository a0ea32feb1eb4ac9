/**
 * Measures our nodes and etcd in turn, several times.
 *
 * @module
 */

import { medianRow } from '../suite/median-row.ts'
import {
  beside,
  cpuDetails,
  perSecond,
  ratioPerCpuSecond,
  type Bench,
  type Row,
} from '../suite/scenario.ts'
import type { OurLoad, TheirLoad } from './loads.ts'

export interface Comparison extends Pick<Row, 'measure'> {
  readonly ours: () => Promise<OurLoad>
  readonly theirs: () => Promise<TheirLoad>
}

/** Returns the round with the median ratio. */
export async function medianRound(bench: Bench, comparison: Comparison): Promise<Row> {
  const rounds: Row[] = []
  while (rounds.length < bench.rounds) rounds.push(await round(comparison))
  return medianRow(rounds)
}

async function round(comparison: Comparison): Promise<Row> {
  const [ours, theirs] = [await comparison.ours(), await comparison.theirs()]
  return {
    measure: comparison.measure,
    ...beside(perSecond(ours.perSecond), 'etcd', theirs.perSecond),
    details: {
      ourP50Ms: ours.p50Ms,
      ourP99Ms: ours.p99Ms,
      ...cpuDetails('our', ours.cpu),
      etcd: theirs.how,
      ...cpuDetails('etcd', theirs.cpu),
      ratioPerCpuSecond: ratioPerCpuSecond(ours, theirs),
    },
  }
}
