/**
 * Merges records from other nodes.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { HORIZON_MS, MEMBER_HORIZON_MS, REFUSE_MS, UNKNOWN } from '../constants.ts'
import { claim, watchDeadline } from '../liveness/deadline.ts'
import type { Entry } from '../table/entry.ts'
import { overrideNote, withPrincipal } from '../reads/history.ts'
import { stampsOf } from '../loading/load.ts'
import { merge } from '../record/merge.ts'
import { attend, hide } from '../liveness/orphans.ts'
import type { ChangeNote, PlaneCore } from '../plane-core.ts'
import { isLive, POLICY_ID, vouched, type InstanceRecord } from '../record/record.ts'
import { noteForwarded } from '../liveness/roaming.ts'
import { stampAt, wallMsOf } from '../record/stamp.ts'
import type { ShippedRecord } from './messages.ts'

/**
 * Why a record of a peer was rejected. `future`: its stamp is too far ahead of the clock. `old`: no
 * node has refreshed it within the horizon. `limit`: the table is full. `malformed`: it is invalid.
 */
type RecordRefusalCause = 'future' | 'old' | 'limit' | 'malformed'

/** The result for a record. `incomplete`: this node needs the parts that the sender omitted. */
export type Reception = 'merged' | 'known' | 'incomplete' | RecordRefusalCause

export interface ReceiveOptions {
  /** True for new changes; false for the records of a sync. */
  readonly isNews: boolean
  /** While this node boots, it uses the hide times of its peers. */
  readonly isBooting: boolean
  /** Sends the time of the last renewal to the new home of an instance. */
  readonly handOver: (entry: Entry, evidenceAtMs: number) => void
}

/**
 * Merges a record. If this node has seen a renewal within the ttl, it refutes an eviction, and its
 * clients never see the eviction.
 */
export function receive(
  core: PlaneCore,
  shipped: ShippedRecord,
  options: ReceiveOptions,
): Reception {
  const { key, record } = shipped
  const nowMs = core.time.lastMs
  const refusal = refuse(core, shipped)
  if (refusal) return refusal
  const known = core.table.find(key)
  if (!known && isPartial(record)) return 'incomplete'
  for (const at of stampsOf(record)) core.stamps.observe(at)
  const entry = known ?? core.table.take(key, core.feed.revision)
  const before = entry.record
  const merged = merge(before, record)
  if (merged === before) {
    const marks = options.isBooting ? marksOf(core, before, shipped) : undefined
    if (marks) {
      mark(core, entry, marks)
      attend(core, entry, nowMs)
    }
    return isPartial(before) ? 'incomplete' : 'known'
  }
  if (refutes(entry, merged, nowMs)) refute(core, entry, merged)
  else settle(core, { entry, merged, shipped }, options)
  return isPartial(entry.record) ? 'incomplete' : 'merged'
}

function refuse(core: PlaneCore, { key, record }: ShippedRecord): Reception | undefined {
  const { clock, limits } = core.options
  const wallMs = clock.wallMs()
  const lastStamp = stampAt(wallMs + REFUSE_MS)
  if (stampsOf(record).some((at) => at > lastStamp)) return 'future'
  const { life } = record
  if (!life) return undefined
  const horizonMs = key.service === DISCOVERY_SERVICE ? MEMBER_HORIZON_MS : HORIZON_MS
  const isOver = life.cancelled || life.evicted
  const sinceMs = isOver ? life.tombAtMs : wallMsOf(life.lifeVersion)
  if (wallMs - sinceMs > horizonMs) return 'old'
  if (isOver || core.liveCount < limits.instancesMax) return undefined
  const known = core.table.find(key)
  return known && isLive(known.record) ? undefined : 'limit'
}

/** True for a live record without its content. */
function isPartial({ life, content }: InstanceRecord): boolean {
  return life !== null && !life.cancelled && !life.evicted && content === null
}

function refutes(entry: Entry, merged: InstanceRecord, nowMs: number): boolean {
  if (!isLive(entry.record) || merged.life?.evicted !== true || merged.life.cancelled) return false
  return isFresh(entry, nowMs)
}

/** True when this node has received a renewal within the ttl. */
function isFresh({ record, evidenceAtMs }: Entry, nowMs: number): boolean {
  return evidenceAtMs !== UNKNOWN && nowMs - evidenceAtMs < (record.content?.ttlMs ?? 0)
}

/** Makes this node the home of an instance that its former home has evicted despite a renewal here. */
function refute(core: PlaneCore, entry: Entry, merged: InstanceRecord): void {
  const { life } = merged
  if (!life) return
  const alive = { ...life, evicted: false, tombAtMs: 0 }
  const lifeVersion = core.stamps.next(life.lifeVersion)
  core.neighbours.forget(entry)
  entry.hideAtMs = UNKNOWN
  core.write(
    entry,
    { ...merged, life: vouched(alive, lifeVersion, core.stamps.origin) },
    { event: 'refuted', detail: `node "${life.home.node}" had not received its renewal` },
  )
  if (entry.hidden) core.reveal(entry, core.time.lastMs)
  watchDeadline(core, entry)
}

interface Arrival {
  readonly entry: Entry
  readonly merged: InstanceRecord
  readonly shipped: ShippedRecord
}

function settle(
  core: PlaneCore,
  { entry, merged, shipped }: Arrival,
  { isNews, isBooting, handOver }: ReceiveOptions,
): void {
  const before = entry.record
  const nowMs = core.time.lastMs
  const wasOwn = entry.home?.standing === 'own'
  const lifeChanged = merged.life !== before.life
  // Without a renewal here, the sender knows better how long ago the home was lost.
  const usesMarks = isBooting || (lifeChanged && !isFresh(entry, nowMs))
  const marks = usesMarks ? marksOf(core, merged, shipped) : undefined
  if (lifeChanged) entry.hideAtMs = UNKNOWN
  if (merged.life?.evicted === true && isLive(before)) core.protection.lostElsewhere(entry, nowMs)
  if (isNews && !isLive(before) && isLive(merged)) entry.bornAtMs = nowMs
  if (wasOwn && lifeChanged) core.protection.recover(entry)
  // Before the record changes. Otherwise watchers would see the instance for a moment.
  if (marks?.hidden === true && !entry.isShown()) entry.hidden = true
  core.admit(entry, merged, noteOf(before, merged))
  if (!isLive(merged)) {
    end(core, entry)
    return
  }
  if (marks) mark(core, entry, marks)
  // The entry was hidden because of its former life.
  if (lifeChanged && entry.hidden && marks?.hidden !== true) core.reveal(entry, nowMs)
  if (entry.home?.standing === 'own') {
    own(core, entry, nowMs)
    return
  }
  if (wasOwn) {
    core.release(entry)
    // The new home would take the renewal by a keeper for a report of the instance.
    if (entry.evidenceAtMs !== UNKNOWN && !merged.content.persistence)
      handOver(entry, entry.evidenceAtMs)
  }
  attend(core, entry, nowMs)
}

function end(core: PlaneCore, entry: Entry): void {
  const { life } = entry.record
  core.neighbours.forget(entry)
  entry.hidden = false
  if (!life) {
    watchPolicy(core, entry)
    return
  }
  const ageMs = core.options.clock.wallMs() - life.tombAtMs
  core.bury(entry, core.time.lastMs, Math.min(HORIZON_MS, HORIZON_MS - ageMs))
}

/** Schedules the removal of a policy for a service without instances. Other policies are removed with the last instance. */
function watchPolicy(core: PlaneCore, entry: Entry): void {
  if (entry.id !== POLICY_ID || entry.service.records > entry.service.withId(POLICY_ID).length)
    return
  core.wheel.schedule(entry, core.time.lastMs + HORIZON_MS)
}

/** Handles a record of a peer that names this incarnation as its home. */
function own(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (entry.evidenceAtMs === UNKNOWN) entry.evidenceAtMs = nowMs
  watchDeadline(core, entry)
}

type Marks = NonNullable<ShippedRecord['orphan']>

/** Returns the hide time of the sender, if the home of the record is not alive. */
function marksOf(
  core: PlaneCore,
  record: InstanceRecord,
  { orphan }: ShippedRecord,
): Marks | undefined {
  if (!orphan || !isLive(record)) return undefined
  const standing = core.homes.standingOf(record.life.home)
  return standing === 'trusted' || standing === 'own' ? undefined : orphan
}

/** Uses the hide time of the sender. Otherwise each node that receives the record would show it for another ttl. */
function mark(core: PlaneCore, entry: Entry, { hideInMs, hidden }: Marks): void {
  entry.hideAtMs = Math.max(0, core.time.lastMs + hideInMs)
  if (hidden) hide(core, entry)
}

function noteOf(
  before: InstanceRecord,
  { life, content, override }: InstanceRecord,
): ChangeNote | undefined {
  if (life && life !== before.life) {
    const detail = `at node "${life.lifeVersion.by.node}"`
    if (life.cancelled)
      return { event: 'cancelled', detail: withPrincipal(detail, life), reason: 'cancelled' }
    if (life.evicted) return { event: 'evicted', detail, reason: 'evicted' }
    if (!isLive(before)) return { event: 'registered', detail }
    if (life.lifetime.at !== before.life.lifetime.at) return { event: 'replaced', detail }
    if (life.home.node !== before.life.home.node) return { event: 'claimed', detail }
  }
  if (content && content !== before.content) {
    return { event: 'content_set', detail: `at node "${content.contentVersion.by.node}"` }
  }
  return override && override !== before.override ? overrideNote(override) : undefined
}

/** Applies a forwarded renewal. Returns true when it has to be forwarded to another home. */
export function receiveRenewal(core: PlaneCore, entry: Entry, renewedAtMs: number): boolean {
  if (!isLive(entry.record) || !core.isJudged(entry)) return false
  if (entry.home?.standing !== 'own') return true
  noteForwarded(entry)
  if (entry.record.content.persistence) core.onReport(entry, renewedAtMs)
  if (renewedAtMs <= entry.evidenceAtMs) return false
  core.renewed(entry, renewedAtMs)
  watchDeadline(core, entry)
  return false
}

/** Claims an entry after its renewal could not be delivered. */
export function claimRenewed(core: PlaneCore, entry: Entry): void {
  if (isLive(entry.record) && entry.home?.standing !== 'own') claim(core, entry)
}
