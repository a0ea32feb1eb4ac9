/**
 * Events without a request: deadlines pass, homes are lost, records age, the event loop stalls.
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
import { attend, hide, orphanDue } from './orphans.ts'
import { isExcused } from './grace.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, type Life } from '../record/record.ts'

/**
 * Handles entries of changed homes and entries that are due. Protection then decides about all
 * lapsed entries together. Yields after each step; anything may happen to the plane in between.
 */
export function* sweep(core: PlaneCore): Generator<void> {
  const { homes, wheel, time } = core
  const startMs = time.lastMs
  yield* inSteps(core, attend, (visit) => {
    homes.attend(STEP_ENTRIES, visit)
  })
  yield* inSteps(core, fallDue, (visit) => {
    wheel.sweep(startMs, STEP_ENTRIES, visit)
  })
  yield* core.protection.settle(time)
  core.lapseLog.tick(time.lastMs)
}

/** Repeats `step` until it visits fewer entries than it may. */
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

function fallDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (!isLive(entry.record)) tombstoneDue(core, entry, nowMs)
  else if (entry.home?.standing !== 'own') orphanDue(core, entry, nowMs)
  else if (nowMs >= deadlineOf(entry)) deadlineDue(core, entry, nowMs)
  else if (isStale(core, entry.record)) refresh(core, entry)
  else watchDeadline(core, entry)
}

function deadlineDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (isExcused(core, entry, { dueAtMs: deadlineOf(entry), nowMs })) return
  // Nodes renew a persistent instance, so its lapse says nothing about the network of clients.
  if (entry.record.content?.persistence) leave(core, entry)
  else core.protection.lapse(entry, nowMs)
}

/** Removes a tombstone first from the digest, and later from the table. */
function tombstoneDue(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (entry.record.life === null || !entry.inDigest) core.drop(entry)
  else {
    core.fade(entry)
    // The wheel has slots of one second, so the tombstone is already up to a second late.
    core.wheel.schedule(entry, nowMs + QUIET_MS - 1_000 - TICK_MS)
  }
}

/** Removes a lapsed entry from view. Only its home may evict it; other nodes hide it. */
export function leave(core: PlaneCore, entry: Entry): void {
  const { life } = entry.record
  if (!life) return
  if (entry.home?.standing === 'own') evict(core, entry, life)
  else hide(core, entry)
}

function evict(core: PlaneCore, entry: Entry, life: Life): void {
  const { clock, metrics } = core.options
  const detail = lastRenewal(core, entry)
  const mark = { life: { ...life, evicted: true, tombAtMs: clock.wallMs() } }
  core.write(entry, mark, { event: 'evicted', detail, reason: 'evicted' })
  core.bury(entry, core.time.lastMs)
  metrics.evictions.inc()
  core.lapseLog.evicted(entry)
}

function lastRenewal(core: PlaneCore, entry: Entry): string {
  const atMs = lastRenewedWallMs(core, entry)
  return atMs === undefined ? 'no renewal' : `last renewal ${new Date(atMs).toISOString()}`
}

/** Epoch milliseconds of the last renewal on this node, if there was one. */
export function lastRenewedWallMs(core: PlaneCore, entry: Entry): number | undefined {
  if (entry.evidenceAtMs === UNKNOWN) return undefined
  return core.options.clock.wallMs() - (core.time.lastMs - entry.evidenceAtMs)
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
  beginAgain(core)
}

/**
 * Takes an incarnation that is later than `inc`. Other nodes know `inc` from before the wall clock
 * went back, and would confuse this node with it.
 */
export function outlive(core: PlaneCore, inc: number): void {
  if (core.stamps.startAfter(inc).inc > inc) beginAgain(core)
}

/** Starts a new incarnation. Its earlier instances stay visible for one more ttl, in which a renewal at any node claims them. */
function beginAgain(core: PlaneCore): void {
  core.neighbours.fenced()
  for (const entry of core.protection.forgive()) {
    entry.hideAtMs = UNKNOWN
    core.release(entry)
  }
  core.homes.review()
  const nowMs = core.time.nowMs()
  for (const entry of core.table.entries()) {
    entry.evidenceAtMs = UNKNOWN
    if (!isLive(entry.record) || entry.hidden) continue
    if (!core.isJudged(entry)) {
      if (entry.record.life.home.node === core.options.node) core.adopt(entry)
      continue
    }
    // Keeps existing hide times. Otherwise each stall would extend the life of a dead instance.
    attend(core, entry, nowMs)
  }
}
