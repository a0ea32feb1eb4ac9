/**
 * Sums over all records, with which two nodes find their differences without sending the whole
 * table: a Merkle tree with one level.
 *
 * The hash of a record covers its name, its stamps and its flags. A bucket is the sum of the hashes
 * of its records, in two lanes of 32 bits, so that a change costs two additions and the order
 * of changes does not matter. Only nodes create stamps, so a client cannot craft a collision.
 *
 * Records near the horizon are excluded: nodes drop them at slightly different times, and their
 * digests would never be equal.
 *
 * @module
 */

import type { InstanceKey } from '../record/instance-key.ts'
import { instanceKeyOf, type Entry } from './entry.ts'
import type { InstanceRecord } from '../record/record.ts'
import { hashKey, Lanes, type Sum } from '../record/hashing.ts'

/**
 * The number of buckets. With a million records, a bucket has about 64 records, and all sums still
 * fit in one message.
 */
export const BUCKETS = 16_384

/** Most syncs compare at most this many buckets. */
const FEW = 1_024

export class Digest {
  readonly #sums = new Uint32Array(2 * BUCKETS)
  /** The same sums, folded to `FEW` buckets. */
  readonly #few = new Uint32Array(2 * FEW)
  /** Plane time of the last change of each bucket, in seconds. */
  readonly #changedAtS = new Uint32Array(BUCKETS)
  readonly #heads = new Array<Entry | null>(BUCKETS).fill(null)
  #root: [number, number] = [0, 0]
  records = 0

  /** The sum over all records. */
  get root(): Sum {
    return this.#root
  }

  /** Adds an entry. Call `replace` when its record changes. */
  add(entry: Entry, nowMs: number): void {
    if (entry.inDigest) return
    const [bucket, sum] = hashOf(entry)
    this.#count(bucket, sum, nowMs)
    entry.bucketNext = this.#heads[bucket] ?? null
    this.#heads[bucket] = entry
    entry.inDigest = true
    this.records += 1
  }

  /** Removes an entry. Its record must be the one that the digest contains. */
  remove(entry: Entry, nowMs: number): void {
    if (!entry.inDigest) return
    const [bucket, [a, b]] = hashOf(entry)
    this.#count(bucket, [-a, -b], nowMs)
    this.#unlink(entry, bucket)
    entry.inDigest = false
    this.records -= 1
  }

  /** Updates the sums after the record of an entry has changed. */
  replace(entry: Entry, before: InstanceRecord, nowMs: number): void {
    if (!entry.inDigest) return
    const key = instanceKeyOf(entry)
    const [bucket, [a, b]] = hashRecord(key, before)
    const [, [c, d]] = hashRecord(key, entry.record)
    this.#count(bucket, [c - a, d - b], nowMs)
  }

  /** Folds the sums to `buckets` buckets with two lanes each. `buckets` is a power of two, at most `BUCKETS`. */
  sums(buckets: number): Uint32Array {
    return this.#fold(buckets).slice()
  }

  /** Returns the buckets that differ from those of a peer. With `restingMs`, skips buckets that changed here more recently. */
  differing(theirs: Uint32Array, restingMs: number, nowMs: number): number[] {
    const buckets = theirs.length / 2
    const ours = this.#fold(buckets)
    const differing: number[] = []
    for (let at = 0; at < buckets; at += 1) {
      const isEqual = ours[2 * at] === theirs[2 * at] && ours[2 * at + 1] === theirs[2 * at + 1]
      if (!isEqual && this.hasRested(at, { buckets, restingMs, nowMs })) differing.push(at)
    }
    return differing
  }

  /** The entries of a bucket, when the digest is folded to `buckets` buckets. */
  *entries(bucket: number, buckets: number): Iterable<Entry> {
    for (let at = bucket; at < BUCKETS; at += buckets) {
      for (let entry = this.#heads[at] ?? null; entry; entry = entry.bucketNext) yield entry
    }
  }

  /** A good number of buckets for a comparison: about 16 records in each. */
  get suggestedBuckets(): number {
    let buckets = 64
    while (buckets < BUCKETS && buckets * 16 < this.records) buckets *= 2
    return buckets
  }

  /** True when a bucket has not changed for `restingMs`. */
  hasRested(
    bucket: number,
    rest: { readonly buckets: number; readonly restingMs: number; readonly nowMs: number },
  ): boolean {
    if (rest.restingMs === 0) return true
    const untilS = Math.floor((rest.nowMs - rest.restingMs) / 1_000)
    for (let at = bucket; at < BUCKETS; at += rest.buckets) {
      if ((this.#changedAtS[at] ?? 0) > untilS) return false
    }
    return true
  }

  /** Like `sums`, but may return the internal array. */
  #fold(buckets: number): Uint32Array {
    const width = 2 * buckets
    const kept = buckets > FEW ? this.#sums : this.#few
    if (width === kept.length) return kept
    const folded = new Uint32Array(width)
    // Folds bucket `at` into bucket `at % buckets`, without a division for each of many buckets.
    for (let from = 0; from < kept.length; from += width) {
      for (let at = 0; at < width; at += 1) {
        folded[at] = (folded[at] ?? 0) + (kept[from + at] ?? 0)
      }
    }
    return folded
  }

  #count(bucket: number, sum: Sum, nowMs: number): void {
    add(this.#sums, bucket, sum)
    add(this.#few, bucket % FEW, sum)
    this.#root = [(this.#root[0] + sum[0]) >>> 0, (this.#root[1] + sum[1]) >>> 0]
    this.#changedAtS[bucket] = Math.floor(nowMs / 1_000)
  }

  #unlink(entry: Entry, bucket: number): void {
    let previous: Entry | null = null
    for (let at = this.#heads[bucket] ?? null; at; at = at.bucketNext) {
      if (at === entry) {
        if (previous) previous.bucketNext = entry.bucketNext
        else this.#heads[bucket] = entry.bucketNext
        entry.bucketNext = null
        return
      }
      previous = at
    }
  }
}

function add(sums: Uint32Array, bucket: number, [a, b]: Sum): void {
  sums[2 * bucket] = (sums[2 * bucket] ?? 0) + a
  sums[2 * bucket + 1] = (sums[2 * bucket + 1] ?? 0) + b
}

/** The hash of one record, which is its part of the sum of its bucket. */
export function recordHash(entry: Entry): Sum {
  return hashOf(entry)[1]
}

/** The bucket of an entry, when the digest is folded to `buckets` buckets. */
export function bucketOf(entry: Entry, buckets: number): number {
  return hashOf(entry)[0] % buckets
}

function hashOf(entry: Entry): readonly [bucket: number, sum: Sum] {
  return hashRecord(instanceKeyOf(entry), entry.record)
}

export function hashRecord(
  key: InstanceKey,
  { life, content, override }: InstanceRecord,
): readonly [bucket: number, sum: Sum] {
  const keyHash = hashKey(key)
  const lanes = new Lanes(keyHash)
  lanes.addStamp(life?.lifetime)
  lanes.addStamp(life?.lifeVersion)
  lanes.add((life?.cancelled === true ? 1 : 0) + (life?.evicted === true ? 2 : 0))
  // Nodes may have different content for the same tombstone.
  const isLife = life !== null && !life.cancelled && !life.evicted
  lanes.addStamp(isLife ? content?.lifetime : undefined)
  lanes.addStamp(isLife ? content?.contentVersion : undefined)
  lanes.addStamp(override?.over)
  return [keyHash % BUCKETS, lanes.finish()]
}
