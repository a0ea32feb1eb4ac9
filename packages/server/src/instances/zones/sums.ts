/**
 * The digest of the listed instances of a zone. Unlike the digest inside a zone, it ignores claims and
 * refreshes, which do not cross zones.
 *
 * @module
 */

import { hashRecord } from '../table/digest.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { EMPTY_RECORD } from '../record/record.ts'
import type { Copy } from './messages.ts'

export const ZONE_BUCKETS = 1_024

/** Returns two lanes of zeros for each bucket. */
export function noSums(): Uint32Array {
  return new Uint32Array(2 * ZONE_BUCKETS)
}

export function zoneBucketOf(key: InstanceKey): number {
  return hashRecord(key, EMPTY_RECORD)[0] % ZONE_BUCKETS
}

/** Adds (1) or subtracts (-1) an instance, if it is listed. */
export function count(
  sums: Uint32Array,
  [key, copy]: readonly [InstanceKey, Copy],
  by: 1 | -1,
): void {
  const { life, content, override } = copy.record
  if (!copy.isListed || !life) return
  const [bucket, [a, b]] = hashRecord(key, {
    life: { ...life, lifeVersion: life.lifetime },
    content,
    override,
  })
  const at = 2 * (bucket % ZONE_BUCKETS)
  sums[at] = (sums[at] ?? 0) + by * a
  sums[at + 1] = (sums[at + 1] ?? 0) + by * (copy.heldSinceMs > 0 ? ~b : b)
}

export function differingBuckets(left: Uint32Array, right: Uint32Array): Set<number> {
  const differing = new Set<number>()
  for (let at = 0; at < left.length; at += 1) if (left[at] !== right[at]) differing.add(at >> 1)
  return differing
}
