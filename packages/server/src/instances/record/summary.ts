/**
 * Summarizes a live record for a node that probably has the record on its disk. A summary has the
 * fields that claims and refreshes change, and a fingerprint of everything else.
 *
 * @module
 */

import { hashKey, hashText, Lanes, OTHER_SEED, type Sum } from './hashing.ts'
import type { InstanceKey } from './instance-key.ts'
import { hasLaterFacts } from './record-codec.ts'
import { withVersion, type LiveRecord } from './record.ts'
import { compareStamps, type Origin } from './stamp.ts'

export interface RecordSummary {
  readonly fingerprint: Sum
  /** `lifeVersion.at` minus `lifetime.at`, which has fewer digits than the stamp. */
  readonly versionOffset: number
  readonly versionBy: Origin
  readonly home: Origin
}

export function summaryOf(key: InstanceKey, record: LiveRecord): RecordSummary {
  const { lifetime, lifeVersion, home } = record.life
  return {
    fingerprint: fingerprintOf(key, record),
    versionOffset: lifeVersion.at - lifetime.at,
    versionBy: lifeVersion.by,
    home,
  }
}

/** Returns the record that a summary stands for. `stored` must have the summary's fingerprint. */
export function expandSummary(summary: RecordSummary, stored: LiveRecord): LiveRecord {
  const { life, content, override } = stored
  const version = { at: life.lifetime.at + summary.versionOffset, by: summary.versionBy }
  if (compareStamps(version, life.lifeVersion) === 0) return stored
  return { life: withVersion(life, version, summary.home), content, override }
}

export function fingerprintOf(key: InstanceKey, { life, content, override }: LiveRecord): Sum {
  const lanes = new Lanes(hashKey(key))
  // Among a million keys, about a hundred pairs have the same hash of 32 bits.
  lanes.add(hashKey(key, OTHER_SEED))
  lanes.addStamp(life.lifetime)
  lanes.addStamp(content.lifetime)
  lanes.addStamp(content.contentVersion)
  lanes.addStamp(override?.over)
  // A copy on disk may lack these facts although it has the same version.
  lanes.add(Number(hasLaterFacts(content, 'registrant')))
  lanes.add(hashText(0, content.registrant))
  return lanes.finish()
}
