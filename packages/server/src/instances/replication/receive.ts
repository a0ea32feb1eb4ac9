/**
 * Merges records from other nodes.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { noteReport } from '../liveness/overdue.ts'
import { HORIZON_MS, MEMBER_HORIZON_MS, REFUSE_MS, UNKNOWN } from '../constants.ts'
import { watchDeadline } from '../liveness/deadline.ts'
import type { Entry } from '../table/entry.ts'
import { cancelText, changedOverrideNote } from '../reads/history.ts'
import { stampsOf } from '../loading/load.ts'
import { withMachineReason } from '../machines/apply-rule.ts'
import { merge } from '../record/merge.ts'
import { applyStanding, hide } from '../liveness/orphans.ts'
import type { ChangeNote } from '../change-note.ts'
import type { PlaneCore } from '../plane-core.ts'
import { watchPolicy } from '../protection/policy-removal.ts'
import { asRegistered, clientValuesOf, withEditsOf } from '../record/edits.ts'
import { mayBeNewRelease } from '../record/lifetime.ts'
import { contentOf, isLive, withVersion, type InstanceRecord } from '../record/record.ts'
import { noteForwarded } from '../liveness/grace.ts'
import { compareStamps, stampAt, wallMsOf } from '../record/stamp.ts'
import type { HideTime, ShippedRecord } from './wire/messages.ts'

/**
 * Why a record of a peer was rejected. `future`: its stamp is too far ahead of the clock. `old`: no
 * node has refreshed it within the horizon. `limit`: the table is full. `malformed`: it is invalid.
 */
type RecordRefusalCause = 'future' | 'old' | 'limit' | 'malformed'

/** The result for a record. `incomplete`: this node needs the parts that the sender omitted. */
export type Reception = 'merged' | 'known' | 'incomplete' | RecordRefusalCause

export interface ReceiveOptions {
  /** True for new changes; false for the records of a sync. */
  readonly isNewChange: boolean
  /** True while this node boots. It then adopts the hide times of its peers. */
  readonly isBooting: boolean
  /** Sends the time of the last renewal to the new home of an instance. */
  readonly handOver: (entry: Entry, lastRenewalMs: number) => void
}

/**
 * Merges a record from a peer. If the record is an eviction and this node has seen a renewal within
 * the ttl, this node refutes the eviction, and its own clients never see it.
 */
export function receive(
  core: PlaneCore,
  shipped: ShippedRecord,
  options: ReceiveOptions,
): Reception {
  const { key, record } = shipped
  const nowMs = core.time.lastMs
  const refusal = refusalOf(core, shipped)
  if (refusal) return refusal
  const known = core.table.find(key)
  if (!known && isPartial(record)) return 'incomplete'
  const isEnded = record.life !== null && !isLive(record)
  if (!known && isEnded && !core.tombstones.accepts(record)) return 'known'
  for (const at of stampsOf(record)) core.stamps.observe(at)
  const entry = known ?? core.table.take(key, core.feed.revision)
  const before = entry.record
  const merged = merge(before, record)
  if (merged === before) {
    const hideTime = options.isBooting ? hideTimeOf(core, before, shipped) : undefined
    if (hideTime) {
      applyHideTime(core, entry, hideTime)
      applyStanding(core, entry, nowMs)
    }
    return isPartial(before) ? 'incomplete' : 'known'
  }
  const edited = withMachineReason(core, entry, withLaterEdits(core, before, merged))
  if (refutes(entry, edited, nowMs)) refute(core, entry, edited)
  else applyMerged(core, { entry, merged: edited, shipped }, options)
  if (edited !== merged) core.neighbours.wrote(entry, false)
  return isPartial(entry.record) ? 'incomplete' : 'merged'
}

/**
 * Applies an operator's last patch again if the merged record has lost it. That happens when the
 * client registered at a node that lacked the patch, or at a node whose release drops patches. The
 * new version directly follows the version of the registration, so that it cannot hide a later
 * write.
 */
function withLaterEdits(
  core: PlaneCore,
  { content: before }: InstanceRecord,
  merged: InstanceRecord,
): InstanceRecord {
  const { content } = merged
  if (!before?.clientValues || !content || content === before || content.persistence) return merged
  const isSameLife = compareStamps(before.lifetime, content.lifetime) === 0
  if (!isSameLife || clientValuesOf(before).at <= clientValuesOf(content).at) return merged
  const changesWin = mayBeNewRelease({ lifetime: content.lifetime, facts: content }, before)
  const facts = { ...content, ...withEditsOf(before, asRegistered(content), changesWin) }
  const contentVersion = { at: content.contentVersion.at + 1, by: core.stamps.origin }
  return { ...merged, content: contentOf(facts, { ...content, contentVersion }) }
}

function refusalOf(core: PlaneCore, { key, record }: ShippedRecord): Reception | undefined {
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
function isFresh({ record, lastRenewalMs }: Entry, nowMs: number): boolean {
  return lastRenewalMs !== UNKNOWN && nowMs - lastRenewalMs < (record.content?.ttlMs ?? 0)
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
    { ...merged, life: withVersion(alive, lifeVersion, core.stamps.origin) },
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

function applyMerged(
  core: PlaneCore,
  { entry, merged, shipped }: Arrival,
  { isNewChange, isBooting, handOver }: ReceiveOptions,
): void {
  const before = entry.record
  const nowMs = core.time.lastMs
  const wasOwn = entry.home?.standing === 'own'
  const lifeChanged = merged.life !== before.life
  // Unless this node has a recent renewal, use the hide time of the sender, which may have noticed
  // the loss of the home earlier.
  const usesHideTime = isBooting || (lifeChanged && !isFresh(entry, nowMs))
  const hideTime = usesHideTime ? hideTimeOf(core, merged, shipped) : undefined
  if (lifeChanged) entry.hideAtMs = UNKNOWN
  const isEvicted = merged.life?.evicted === true && !merged.life.cancelled
  if (isEvicted && isLive(before)) core.protection.lostElsewhere(entry, nowMs)
  if (isNewChange && !isLive(before) && isLive(merged)) entry.appearedAtMs = nowMs
  if (wasOwn && lifeChanged) core.protection.recover(entry)
  // Hide the entry before the record changes. Otherwise watchers would see the instance for a
  // moment.
  if (hideTime?.hidden === true && !entry.isShown()) entry.hidden = true
  core.setRecord(entry, merged, noteOf(before, merged))
  if (!isLive(merged)) {
    handleEnded(core, entry)
    return
  }
  if (hideTime) applyHideTime(core, entry, hideTime)
  // The entry was hidden because its former home was lost, and now has a new life or home.
  if (lifeChanged && entry.hidden && hideTime?.hidden !== true) core.reveal(entry, nowMs)
  if (entry.home?.standing === 'own') {
    keepAsHome(core, entry, nowMs)
    return
  }
  if (wasOwn) {
    core.release(entry)
    // The last renewal of a persistent instance came from the keeper, not from a client. Do not
    // forward it: the new home would count it as a report from the instance.
    if (entry.lastRenewalMs !== UNKNOWN && !merged.content.persistence)
      handOver(entry, entry.lastRenewalMs)
  }
  applyStanding(core, entry, nowMs)
}

function handleEnded(core: PlaneCore, entry: Entry): void {
  const { life } = entry.record
  core.neighbours.forget(entry)
  entry.hidden = false
  if (!life) {
    watchPolicy(core, entry)
    return
  }
  const ageMs = core.options.clock.wallMs() - life.tombAtMs
  core.scheduleTombstone(entry, core.time.lastMs, Math.min(HORIZON_MS, HORIZON_MS - ageMs))
}

/** Handles a record of a peer that names this incarnation as its home. */
function keepAsHome(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (entry.lastRenewalMs === UNKNOWN) entry.lastRenewalMs = nowMs
  watchDeadline(core, entry)
}

/** Returns the hide time of the sender, if the home of the record is not alive. */
function hideTimeOf(
  core: PlaneCore,
  record: InstanceRecord,
  { orphan }: ShippedRecord,
): HideTime | undefined {
  if (!orphan || !isLive(record)) return undefined
  const standing = core.homes.standingOf(record.life.home)
  return standing === 'trusted' || standing === 'own' ? undefined : orphan
}

/** Uses the hide time of the sender. Otherwise each node that receives the record would show it for another ttl. */
function applyHideTime(core: PlaneCore, entry: Entry, { hideInMs, hidden }: HideTime): void {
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
      return { event: 'cancelled', detail: cancelText(life, detail), reason: 'cancelled' }
    if (life.evicted) return { event: 'evicted', detail, reason: 'evicted' }
    if (!isLive(before)) return { event: 'registered', detail }
    if (life.lifetime.at !== before.life.lifetime.at) return { event: 'replaced', detail }
    if (life.home.node !== before.life.home.node) return { event: 'claimed', detail }
  }
  if (content && content !== before.content) {
    return { event: 'content_set', detail: `at node "${content.contentVersion.by.node}"` }
  }
  return changedOverrideNote(before, override)
}

/** Applies a forwarded renewal. Returns true when it has to be forwarded to another home. */
export function receiveRenewal(core: PlaneCore, entry: Entry, renewedAtMs: number): boolean {
  if (!isLive(entry.record) || !core.canLapse(entry)) return false
  if (entry.home?.standing !== 'own') return true
  noteForwarded(entry)
  if (entry.record.content.persistence) noteReport(core, entry, renewedAtMs)
  if (renewedAtMs <= entry.lastRenewalMs) return false
  core.renewed(entry, renewedAtMs)
  watchDeadline(core, entry)
  return false
}
