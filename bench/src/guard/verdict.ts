/**
 * Judges whether our node has got worse than the last release.
 *
 * @module
 */

import { median } from '../clients/contest.ts'
import type { Compared, Row } from '../suite/scenario.ts'
import { numberText } from '../tools/table.ts'

const RATIO_MAX = 1.1
/**
 * A row that looks worse gets all these rounds too, and is then judged once. On a shared machine,
 * single rounds of two equal programs can differ by a factor of almost two.
 */
const FURTHER_ROUNDS = 12

/** The costs in one round: those of our node, and then those of each baseline. Less is better. */
export type Costs = readonly number[]

export interface Baseline {
  readonly name: string
  /** The factor by which later releases were made slower on purpose. Default: 1. */
  readonly acceptedLoss?: number | undefined
}

export interface Trial {
  readonly measure: string
  readonly unit: string
  readonly baselines: readonly Baseline[]
  readonly rounds: number
  readonly measureRound: () => Promise<Costs>
}

interface Comparison extends Compared {
  readonly ratios: readonly number[]
  readonly ratioMax: number
  readonly isMet: boolean
}

/** Returns a row with a target for each baseline, which is missed if the median of the rounds is more than a tenth worse. */
export async function verdictOf(trial: Trial): Promise<Row> {
  const { measure, unit, baselines, rounds, measureRound } = trial
  const costs: Costs[] = []
  const costsOf = (at: number): number[] => costs.map((round) => round[at] ?? Number.NaN)
  const compare = ({ name, acceptedLoss = 1 }: Baseline, at: number): Comparison => {
    const theirs = costsOf(at + 1)
    const ratios = costsOf(0).map((ours, round) => ours / (theirs[round] ?? Number.NaN))
    const ratioMax = RATIO_MAX * acceptedLoss
    return {
      name,
      value: median(theirs),
      ratio: median(ratios),
      ratios,
      ratioMax,
      isMet: ratios.every(Number.isFinite) && median(ratios) <= ratioMax,
    }
  }
  while (costs.length < rounds) costs.push(await measureRound())
  if (!baselines.map(compare).every(({ isMet }) => isMet))
    while (costs.length < rounds + FURTHER_ROUNDS) costs.push(await measureRound())
  const comparisons = baselines.map(compare)
  return {
    measure,
    ours: { value: median(costsOf(0)), unit },
    compared: comparisons,
    targets: comparisons.map(({ ratioMax, isMet }) => ({
      text: `≤ ${numberText(ratioMax)}`,
      isMet,
    })),
    details: {
      ratios: comparisons.map(({ ratios }) => ratios.map(numberText).join(' ')).join('; '),
    },
  }
}
