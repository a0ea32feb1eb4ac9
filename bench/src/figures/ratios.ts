/**
 * Compares our figures with those of a peer.
 *
 * @module
 */

import type { Peer } from './peers.ts'
import type { Results } from './results.ts'
import { seriesOf, type Series } from './series.ts'

/**
 * How many times better our node is; below 1, the peer is better. `median` is the ratio of the two
 * medians, so that readers can check it against the tables. `min` compares our worst run with the
 * peer's best run, and `max` the reverse.
 */
export interface Advantage extends Series {
  readonly label: string
}

const RATE = '/s'

export function advantagesOver(results: Results, { server, rows }: Peer): Advantage[] {
  return rows.map(([label, benchmark, measure]) => {
    const ours = seriesOf(results, { benchmark, measure })
    const theirs = seriesOf(results, { benchmark, measure, server })
    const [above, below] = ours.unit === RATE ? [ours, theirs] : [theirs, ours]
    return {
      label,
      unit: ours.unit,
      median: above.median / below.median,
      min: above.min / below.max,
      max: above.max / below.min,
    }
  })
}

/** Describes the row in which our node does worst, such as `resident memory: 1.3 times as much`. */
export function weakestText(advantages: readonly Advantage[]): string {
  const { label, unit, median } = advantages.reduce((weakest, other) =>
    other.median < weakest.median ? other : weakest,
  )
  if (unit === RATE) return `${label}: ${ratioText(median)} times as fast`
  return `${label}: ${ratioText(1 / median)} times as ${unit === ' ms' ? 'long' : 'much'}`
}

export function ratioText(ratio: number): string {
  return ratio.toLocaleString('en-GB', { minimumSignificantDigits: 2, maximumSignificantDigits: 2 })
}
