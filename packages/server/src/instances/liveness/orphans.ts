/**
 * Handles instances with another node as their home. They are visible while this node trusts their
 * home, and hidden some time after the home is lost, unless a node claims them.
 *
 * The loss of a home never creates a tombstone, since this node cannot know whether its instances
 * are alive. Hiding only affects this node, and ends as soon as a node claims the instance.
 *
 * @module
 */

import { CATCH_UP_MAX_MS, LOST_MS, QUIET_MS, UNKNOWN } from '../constants.ts'
import { watchDeadline } from './deadline.ts'
import type { Entry } from '../table/entry.ts'
import { postponeLapse } from './grace.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isProtectable } from '../protection/protectable.ts'
import { isLive } from '../record/record.ts'
import { ageLeftMs, isNearHorizon } from '../retention/horizon.ts'

/** Updates an entry after its home, the standing of its home, or the view of the members has changed. */
export function applyStanding(core: PlaneCore, entry: Entry, nowMs: number): void {
  const { record, home } = entry
  if (!home || !isLive(record)) return
  if (home.standing === 'own') {
    if (!core.protection.isHeld(entry)) watchDeadline(core, entry)
    return
  }
  if (home.standing === 'trusted') {
    entry.hideAtMs = UNKNOWN
    core.release(entry)
    if (entry.hidden) core.setHidden(entry, false, { event: 'shown' })
  } else if (home.standing === 'lost' && entry.hideAtMs === UNKNOWN) {
    entry.hideAtMs = core.neighbours.lostAtMs(home.origin, nowMs) + record.content.ttlMs
  }
  core.updateProtection(entry)
  scheduleOrphan(core, entry, nowMs)
}

/** Schedules the next step of an entry: hide it, remove it from the digest, or drop it. */
export function scheduleOrphan(core: PlaneCore, entry: Entry, nowMs: number): void {
  const willHide = entry.hideAtMs !== UNKNOWN && !entry.hidden
  const agedAtMs = nowMs + untilAgedMs(core, entry)
  // A record from disk may be past the horizon already, and still stays visible for its ttl.
  const ignoresAge = core.decidesLapse(entry) || core.memory.aged.has(entry)
  if (willHide && ignoresAge) core.wheel.schedule(entry, entry.hideAtMs)
  else core.wheel.schedule(entry, willHide ? Math.min(entry.hideAtMs, agedAtMs) : agedAtMs)
}

/** Handles a due live entry with another node as its home. */
export function orphanDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  const { hidden, hideAtMs } = entry
  const isHideDue = !hidden && hideAtMs !== UNKNOWN && nowMs >= hideAtMs
  if (isHideDue && postponeLapse(core, entry, { dueAtMs: hideAtMs, nowMs })) return
  if (isHideDue && core.neighbours.isCatchingUp && nowMs < hideAtMs + CATCH_UP_MAX_MS) {
    // The claim of the instance may be among the records that have not arrived yet.
    core.wheel.schedule(entry, nowMs + LOST_MS)
    return
  }
  // No other node will decide, so protection decides as for an instance of this node.
  if (isHideDue && core.decidesLapse(entry) && isProtectable(entry)) {
    core.updateProtection(entry)
    core.protection.lapse(entry, nowMs)
  } else if (ageLeftMs(core, entry) <= 0) {
    // While this node is isolated, no other node can refresh the record.
    if (hidden || !core.neighbours.isolation.isHolding) core.drop(entry)
  } else if (entry.inDigest && isNearHorizon(core, entry)) {
    core.removeFromDigest(entry)
    scheduleOrphan(core, entry, nowMs)
  } else if (isHideDue) hide(core, entry)
  else scheduleOrphan(core, entry, nowMs)
}

export function hide(core: PlaneCore, entry: Entry): void {
  if (entry.hidden) return
  core.setHidden(entry, true, { event: 'hidden', detail: whyHidden(entry), reason: 'hidden' })
  scheduleOrphan(core, entry, core.time.lastMs)
  core.options.metrics.hidden.inc()
  // The record of a lost member is not logged here; `MembershipLog` reports the loss.
  if (core.canLapse(entry)) core.lapseLog.hidden(entry)
}

export function whyHidden({ record }: Entry): string {
  const home = record.life?.home.node ?? ''
  if (record.content?.connection)
    return `node "${home}", which had the connection of its client, became unreachable, stalled or restarted, and this node knows of no new connection`
  return `node "${home}", which received its heartbeats, became unreachable, stalled or restarted, and this node knows of no later renewal`
}

/** Time until an entry leaves the digest, or, if it has left it, until it is dropped. */
function untilAgedMs(core: PlaneCore, entry: Entry): number {
  return ageLeftMs(core, entry) - (entry.inDigest ? QUIET_MS : 0)
}
