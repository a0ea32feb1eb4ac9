/**
 * Answers the request for one page of a sync.
 *
 * @module
 */

import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { Sum } from '../record/hashing.ts'
import { instanceKeyText } from '../record/instance-key.ts'
import { EMPTY_RECORD } from '../record/record.ts'
import { recordHash } from '../table/digest.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { BATCH_BYTES, PAGE_RECORDS_MAX } from './constants.ts'
import { shippedOf } from './outbox.ts'
import type { BucketsAnswerMessage, BucketsMessage, ShippedRecord } from './wire/messages.ts'
import { roughBytes } from './wire/shipped-codec.ts'

export interface SyncPage {
  readonly answer: BucketsAnswerMessage
  /** The entries that the requester's table lacks, or has in a different state. */
  readonly differing: readonly Entry[]
}

export function syncPageOf(core: PlaneCore, request: BucketsMessage): SyncPage {
  const { sync, page, buckets, wanted, held, withHideTimes } = request
  const nowMs = core.time.lastMs
  const theirs = new Map(held.map(({ key, hash }) => [instanceKeyText(key), hash]))
  const records: ShippedRecord[] = []
  const differing: Entry[] = []
  let done = 0
  let bytes = 0
  const add = (record: ShippedRecord): void => {
    records.push(record)
    bytes += roughBytes(record)
  }
  for (const bucket of wanted) {
    if (records.length >= PAGE_RECORDS_MAX || bytes >= BATCH_BYTES) break
    for (const entry of core.digest.entries(bucket, buckets)) {
      if (!isAmong(entry, theirs)) {
        differing.push(entry)
        add(shippedOf(entry, entry.record, nowMs))
      } else if (withHideTimes && entry.hideAtMs !== UNKNOWN) {
        add(shippedOf(entry, { ...EMPTY_RECORD, life: entry.record.life }, nowMs))
      }
    }
    done += 1
  }
  const answer: BucketsAnswerMessage = {
    kind: 'buckets-answer',
    sync,
    page,
    records,
    lacking: held.map(({ key }) => key).filter((key) => core.table.find(key) === undefined),
    left: wanted.slice(done),
  }
  return { answer, differing }
}

/** True when `hashes` has the hash of the entry's record. Its keys are results of `instanceKeyText`. */
function isAmong(entry: Entry, hashes: ReadonlyMap<string, Sum>): boolean {
  const theirs = hashes.size === 0 ? undefined : hashes.get(instanceKeyText(instanceKeyOf(entry)))
  if (!theirs) return false
  const [a, b] = recordHash(entry)
  return theirs[0] === a && theirs[1] === b
}
