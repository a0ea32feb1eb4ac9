/**
 * Judges whether our node has got worse than the last release.
 *
 * @module
 */

import { median } from '../clients/contest.ts'
import type { Row } from '../suite/scenario.ts'
import { figureText, numberText } from '../tools/table.ts'

const RATIO_MAX = 1.1
/**
 * A row that looks worse gets all these rounds too, and is then judged once. On a shared machine,
 * single rounds of two equal programs can differ by a factor of almost two.
 */
const FURTHER_ROUNDS = 12

/** The costs of both nodes in one round. Less is better. */
export type Costs = readonly [ours: number, release: number]

export interface Trial {
  readonly measure: string
  readonly unit: string
  /** The name of the release. */
  readonly release: string
  readonly rounds: number
  readonly measureRound: () => Promise<Costs>
}

/** Returns a row whose target is missed if the median of the rounds is more than a tenth worse. */
export async function verdictOf(trial: Trial): Promise<Row> {
  const { measure, unit, release, rounds, measureRound } = trial
  const costs: Costs[] = []
  const ratios = (): number[] => costs.map(([ours, theirs]) => ours / theirs)
  const isMet = (): boolean => ratios().every(Number.isFinite) && median(ratios()) <= RATIO_MAX
  while (costs.length < rounds) costs.push(await measureRound())
  if (!isMet()) while (costs.length < rounds + FURTHER_ROUNDS) costs.push(await measureRound())
  const theirs = figureText({ value: median(costs.map(([, cost]) => cost)), unit })
  return {
    measure,
    ours: { value: median(costs.map(([cost]) => cost)), unit },
    compared: [`${median(ratios()).toFixed(2)} × ${release} (${theirs})`],
    targets: [{ text: `≤ ${RATIO_MAX}`, isMet: isMet() }],
    details: { ratios: ratios().map(numberText).join(' ') },
  }
}
