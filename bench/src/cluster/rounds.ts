/**
 * Measures our nodes and etcd in turn, several times, since other processes may disturb a single
 * round.
 *
 * @module
 */

import {
  against,
  cpuDetails,
  perSecond,
  ratioPerCpuSecond,
  type Bench,
  type Row,
} from '../suite/scenario.ts'
import type { OurLoad, TheirLoad } from './loads.ts'

const ROUNDS = { quick: 1, full: 3 }

export interface Comparison extends Pick<Row, 'scenario' | 'measure'> {
  readonly ours: () => Promise<OurLoad>
  readonly theirs: () => Promise<TheirLoad>
}

/** Returns the round with the median ratio. */
export async function medianRound({ quick }: Bench, comparison: Comparison): Promise<Row> {
  const rounds: { ours: OurLoad; theirs: TheirLoad; ratio: number }[] = []
  while (rounds.length < (quick ? ROUNDS.quick : ROUNDS.full)) {
    const [ours, theirs] = [await comparison.ours(), await comparison.theirs()]
    rounds.push({ ours, theirs, ratio: ours.perSecond / theirs.perSecond })
  }
  rounds.sort((left, right) => left.ratio - right.ratio)
  const median = rounds[Math.floor(rounds.length / 2)]
  if (!median) throw new Error('There was no round.')
  const { ours, theirs } = median
  return against({
    scenario: comparison.scenario,
    measure: comparison.measure,
    ours: perSecond(ours.perSecond),
    theirs: perSecond(theirs.perSecond),
    details: {
      ratios: rounds.map(({ ratio }) => ratio.toFixed(2)).join(', '),
      ourP50Ms: ours.p50Ms,
      ourP99Ms: ours.p99Ms,
      ...cpuDetails('our', ours.cpu),
      etcd: theirs.how,
      ...cpuDetails('etcd', theirs.cpu),
      ratioPerCpuSecond: ratioPerCpuSecond(ours, theirs),
    },
  })
}
