/**
 * Comparisons are measured several times, since other processes may disturb a single round.
 *
 * @module
 */

import type { Row } from './scenario.ts'

/** Returns the round with the median ratio, with the ratios of all rounds in its details. */
export function medianRow(rounds: readonly Row[]): Row {
  const sorted = rounds.toSorted((left, right) => (left.ratio ?? 0) - (right.ratio ?? 0))
  const median = sorted[Math.floor(sorted.length / 2)]
  if (!median) throw new Error('There was no round.')
  const ratios = sorted.map(({ ratio }) => ratio?.toFixed(2)).join(', ')
  return { ...median, details: { ratios, ...median.details } }
}
