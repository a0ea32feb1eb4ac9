/**
 * Comparisons are measured several times, since other processes may disturb a single round.
 *
 * @module
 */

import type { Row } from './scenario.ts'

/** Returns the round with the median ratio, with the ratios of all rounds in its details. */
export function medianRow(rounds: readonly Row[]): Row {
  const sorted = rounds.toSorted((left, right) => ratioOf(left) - ratioOf(right))
  const median = sorted[Math.floor(sorted.length / 2)]
  if (!median) throw new Error('There was no round.')
  const ratios = sorted.map((row) => ratioOf(row).toFixed(2)).join(', ')
  return { ...median, details: { ratios, ...median.details } }
}

function ratioOf({ compared }: Row): number {
  return compared?.[0]?.ratio ?? 0
}
