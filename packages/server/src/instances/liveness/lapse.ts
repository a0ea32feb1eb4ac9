/**
 * Handles the events that no request causes: deadlines pass, homes are lost, records age, and the
 * event loop stalls.
 *
 * @module
 */

import {
  LOST_MS,
  QUIET_MS,
  STEP_ENTRIES,
  SWEEP_VISITS_MAX,
  TICK_MS,
  UNKNOWN,
} from '../constants.ts'
import { deadlineOf, isStale, refresh, watchDeadline } from './deadline.ts'
import type { Entry } from '../table/entry.ts'
import { applyStanding, hide, orphanDue } from './orphans.ts'
import { postponeLapse } from './grace.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isProtectable } from '../protection/protectable.ts'
import { isLive, type Life } from '../record/record.ts'

/**
 * Handles the entries whose home has changed its standing, and the entries that are due. Protection
 * then decides about all lapsed entries together. Yields after each step, and the plane may change
 * in any way between steps.
 */
export function* sweep(core: PlaneCore): Generator<void> {
  const { homes, wheel, time } = core
  const startMs = time.lastMs
  yield* inSteps(core, applyStanding, (visit) => {
    homes.continueWalks(STEP_ENTRIES, visit)
  })
  yield* inSteps(core, handleDue, (visit) => {
    wheel.sweep(startMs, STEP_ENTRIES, visit)
  })
  yield* core.protection.settle(time)
  core.lapseLog.tick(time.lastMs)
}

/** Repeats `step`, which visits up to `STEP_ENTRIES` entries, until it runs out of entries. */
function* inSteps(
  core: PlaneCore,
  handle: (core: PlaneCore, entry: Entry, nowMs: number) => void,
  step: (visit: (entry: Entry) => void) => void,
): Generator<void> {
  let visits = 0
  const visit = (entry: Entry): void => {
    visits += 1
    handle(core, entry, core.time.lastMs)
  }
  for (let full = STEP_ENTRIES; full <= SWEEP_VISITS_MAX; full += STEP_ENTRIES) {
    step(visit)
    if (visits < full) return
    yield
  }
}

function handleDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (!isLive(entry.record)) tombstoneDue(core, entry, nowMs)
  else if (entry.home?.standing !== 'own') orphanDue(core, entry, nowMs)
  else if (nowMs >= deadlineOf(entry)) deadlineDue(core, entry, nowMs)
  else if (isStale(core, entry.record)) refresh(core, entry)
  else watchDeadline(core, entry)
}

function deadlineDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (postponeLapse(core, entry, { dueAtMs: deadlineOf(entry), nowMs })) return
  if (isProtectable(entry)) core.protection.lapse(entry, nowMs)
  else evictOrHide(core, entry)
}

/** Removes a tombstone first from the digest, and later from the table. */
function tombstoneDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (entry.record.life === null || !entry.inDigest) core.drop(entry)
  else {
    core.removeFromDigest(entry)
    // The wheel has slots of one second, so the tombstone is already up to a second late.
    core.wheel.schedule(entry, nowMs + QUIET_MS - 1_000 - TICK_MS)
  }
}

/** Removes a lapsed entry from view. Only its home may evict it; other nodes hide it. */
export function evictOrHide(core: PlaneCore, entry: Entry): void {
  const { life } = entry.record
  if (!life) return
  if (entry.home?.standing === 'own') evict(core, entry, life)
  else hide(core, entry)
}

function evict(core: PlaneCore, entry: Entry, life: Life): void {
  const { clock, metrics } = core.options
  const detail = lastRenewal(core, entry)
  const evicted = { life: { ...life, evicted: true, tombAtMs: clock.wallMs() } }
  core.write(entry, evicted, { event: 'evicted', detail, reason: 'evicted' })
  core.scheduleTombstone(entry, core.time.lastMs)
  metrics.evictions.inc()
  core.lapseLog.evicted(entry)
}

function lastRenewal(core: PlaneCore, entry: Entry): string {
  const atMs = lastRenewedWallMs(core, entry)
  return atMs === undefined ? 'no renewal' : `last renewal ${new Date(atMs).toISOString()}`
}

/** Epoch milliseconds of the last renewal on this node, if there was one. */
export function lastRenewedWallMs(core: PlaneCore, entry: Entry): number | undefined {
  if (entry.lastRenewalMs === UNKNOWN) return undefined
  return core.options.clock.wallMs() - (core.time.lastMs - entry.lastRenewalMs)
}

/**
 * Handles the end of a stall. The plane time already excludes it. After a long stall the node does
 * not know the state of its instances, so it stops being their home.
 */
export function onStall(core: PlaneCore, delayMs: number): void {
  core.options.metrics.stallSeconds.inc(delayMs / 1_000)
  if (core.isServing) core.lapseLog.stalled(delayMs)
  if (delayMs > LOST_MS) fence(core)
}

function fence(core: PlaneCore): void {
  core.options.metrics.selfFences.inc()
  core.stamps.reincarnate()
  startIncarnation(core)
}

/**
 * Takes an incarnation that is later than `inc`. If the wall clock went back, peers know `inc` from
 * an earlier process, and would ignore the beats of this one as older.
 */
export function reincarnateAfter(core: PlaneCore, inc: number): void {
  if (core.stamps.startAfter(inc).inc > inc) startIncarnation(core)
}

/**
 * Starts a new incarnation. The instances of the previous incarnation stay visible for one more
 * ttl, during which a renewal at any node claims them.
 */
function startIncarnation(core: PlaneCore): void {
  core.neighbours.fenced()
  for (const entry of core.protection.clearLapses()) {
    entry.hideAtMs = UNKNOWN
    core.release(entry)
  }
  core.homes.review()
  const nowMs = core.time.nowMs()
  for (const entry of core.table.entries()) {
    entry.lastRenewalMs = UNKNOWN
    if (!isLive(entry.record) || entry.hidden) continue
    // The records of nodes never lapse. This node's own record moves to the new incarnation.
    if (!core.canLapse(entry)) {
      if (entry.record.life.home.node === core.options.node) core.adopt(entry)
      continue
    }
    // Keeps existing hide times. Otherwise each stall would extend the life of a dead instance.
    applyStanding(core, entry, nowMs)
  }
}
