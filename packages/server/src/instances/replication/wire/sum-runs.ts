/**
 * Encodes the sums of a digest. In a small registry most sums are zero, so a run of zeros is written
 * as its negative length. Otherwise an empty node would send 64 KB of zeros to each peer.
 *
 * @module
 */

import { BUCKETS } from '../../table/digest.ts'
import type { PartReader } from '../../record/part-reader.ts'

const LANES_MAX = 2 * BUCKETS
/** The greatest value of a lane. */
export const LANE_MAX = 0xffff_ffff

export function runsOf(sums: Uint32Array): number[] {
  const runs: number[] = []
  let zeros = 0
  for (const lane of sums) {
    if (lane === 0) {
      zeros += 1
      continue
    }
    if (zeros > 0) runs.push(-zeros)
    zeros = 0
    runs.push(lane)
  }
  if (zeros > 0) runs.push(-zeros)
  return runs
}

/** The inverse of `runsOf`. */
export function readRuns(part: unknown, reader: PartReader): Uint32Array {
  const runs = reader.list(part, LANES_MAX, (run) => {
    const isZeros = Number.isSafeInteger(run) && (run as number) < 0
    return isZeros ? (run as number) : reader.count(run, LANE_MAX)
  })
  let lanes = 0
  for (const run of runs) lanes += run < 0 ? -run : 1
  if (lanes > LANES_MAX) reader.refuse()
  const sums = new Uint32Array(Math.min(lanes, LANES_MAX))
  let at = 0
  for (const run of runs) {
    if (run > 0) sums[at] = run
    at += run < 0 ? -run : 1
  }
  return sums
}
