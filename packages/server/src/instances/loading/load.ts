/**
 * Merges the records on disk into the table, which may already have the records of the peers.
 *
 * The home of a loaded instance is an earlier incarnation. The instance stays visible for one ttl,
 * in which a renewal at any node claims it. The time for which peers have served without this node
 * counts towards this ttl.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { HORIZON_MS, REFUSE_MS, UNKNOWN } from '../constants.ts'
import { applyStanding } from '../liveness/orphans.ts'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { merge } from '../record/merge.ts'
import {
  EMPTY_RECORD,
  isLive,
  POLICY_ID,
  type InstanceRecord,
  type StoredInstance,
} from '../record/record.ts'
import { compareStamps, stampAt, wallMsOf } from '../record/stamp.ts'
import { ageLeftMs, isNearHorizon } from '../retention/horizon.ts'

export interface LoadTally {
  /** The number of records that the table lacked, or had in an earlier version. */
  readonly loaded: number
  /**
   * The number of records whose stamp is too far ahead of the wall clock, or whose kind is never
   * loaded.
   */
  readonly refused: number
  /** The number of records that were not loaded because of `instancesMax`. */
  readonly leftOut: number
}

/**
 * Merges records into the table, and sends the new records to the peers. `downMs` is the time since
 * they were saved.
 */
export function load(core: PlaneCore, instances: Iterable<StoredInstance>, downMs = 0): LoadTally {
  const nowMs = core.time.nowMs()
  const lastStamp = stampAt(core.options.clock.wallMs() + REFUSE_MS)
  const silentMs = Math.min(downMs, core.memory.peersServedMs)
  const tally = { loaded: 0, refused: 0, leftOut: 0 }
  for (const instance of instances) {
    const known = core.table.find(instance.key)
    if (known && instance.doubt === 'implausible') continue
    const before = known?.record ?? EMPTY_RECORD
    const record = merge(before, currentParts(core, instance.record, before))
    if (record === before) continue
    if (!isLoadable(instance, lastStamp)) tally.refused += 1
    else if (!fits(core, record, before)) tally.leftOut += 1
    else {
      const entry = known ?? core.table.take(instance.key, core.feed.revision)
      loadRecord(core, entry, {
        record,
        nowMs,
        silentMs: instance.hidden === true ? Infinity : silentMs,
      })
      tally.loaded += 1
    }
  }
  return tally
}

/** True for instances, tombstones and policies. Excludes the nodes of the registry, which register themselves again. */
function isLoadable({ key, record }: StoredInstance, lastStamp: number): boolean {
  if (key.service === DISCOVERY_SERVICE) return false
  const { life, override } = record
  const isEnded = life !== null && (life.cancelled || life.evicted)
  if (!isLive(record) && !isEnded && !(key.id === POLICY_ID && override)) return false
  return stampsOf(record).every((at) => at <= lastStamp)
}

function fits(core: PlaneCore, record: InstanceRecord, before: InstanceRecord): boolean {
  return !isLive(record) || isLive(before) || core.liveCount < core.options.limits.instancesMax
}

/**
 * Omits the parts of a stored record that may have ended while this node was down, so long ago that
 * the peers have dropped the tombstone. `known` is the record from the peers.
 */
function currentParts(
  core: PlaneCore,
  stored: InstanceRecord,
  known: InstanceRecord,
): InstanceRecord {
  const { memory } = core
  if (!memory.mayBeForgotten(stored) || isSameLife(stored, known)) return stored
  const override = { ...EMPTY_RECORD, override: stored.override }
  return known.life && !memory.mayBeForgotten(override) ? override : EMPTY_RECORD
}

/**
 * Whether two records describe the same registration. Equal lifetimes are not enough: after a
 * tombstone was dropped, the client may have registered again with the same process start.
 */
function isSameLife({ life }: InstanceRecord, known: InstanceRecord): boolean {
  if (!life || !known.life || compareStamps(life.lifetime, known.life.lifetime) !== 0) return false
  return (known.content?.registeredAtMs ?? 0) <= wallMsOf(life.lifeVersion)
}

interface LoadedRecord {
  readonly record: InstanceRecord
  readonly nowMs: number
  /** For how long the client could have renewed the instance at another node. */
  readonly silentMs: number
}

function loadRecord(
  core: PlaneCore,
  entry: Entry,
  { record, nowMs, silentMs }: LoadedRecord,
): void {
  for (const at of stampsOf(record)) core.stamps.observe(at)
  const isNewLife = record.life !== entry.record.life
  // If the entry is visible, it came from a peer, whose hide time is more accurate.
  if (isNewLife && isLive(record) && !entry.isShown()) {
    const leftMs = Math.max(0, record.content.ttlMs - silentMs)
    const isHidden = leftMs === 0
    entry.appearedAtMs = UNKNOWN
    entry.hideAtMs = silentMs > 0 ? nowMs + leftMs : UNKNOWN
    if (isLive(entry.record)) core.setHidden(entry, isHidden, { event: 'loaded' })
    else entry.hidden = isHidden
  }
  const reason = record.life?.cancelled === true ? 'cancelled' : 'evicted'
  core.setRecord(entry, record, { event: 'loaded', reason })
  if (isNearHorizon(core, entry)) core.memory.aged.add(entry)
  else core.neighbours.wrote(entry, false)
  if (isLive(record)) applyStanding(core, entry, nowMs)
  else if (record.life && isNewLife) {
    entry.hidden = false
    entry.hideAtMs = UNKNOWN
    core.neighbours.forget(entry)
    core.scheduleTombstone(entry, nowMs, Math.min(HORIZON_MS, ageLeftMs(core, entry)))
  }
}

/** Returns every stamp of a record, and the incarnation of its home. */
export function stampsOf({ life, content, override }: InstanceRecord): number[] {
  const stamps: number[] = []
  if (life) stamps.push(life.lifetime.at, life.lifeVersion.at, life.home.inc)
  if (content) stamps.push(content.lifetime.at, content.contentVersion.at)
  if (override) stamps.push(override.over.at)
  return stamps
}
