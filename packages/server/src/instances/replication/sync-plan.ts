/**
 * Decides when to start a sync: with nodes that are back, with peers that may have missed changes,
 * and with peers whose digest differs although no change is queued. If a heartbeat names a node
 * that is not known as a member, a different digest probably means that the node has registered
 * itself.
 *
 * @module
 */

import { CATCH_UP_MAX_MS, UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive } from '../record/record.ts'
import { BEAT_MS, COMPARE_EVERY_MS } from './constants.ts'
import type { Members } from './members/members.ts'
import { memberEntry } from './members/membership.ts'
import type { PeerLink } from './peer-link.ts'
import type { Syncs } from './syncs.ts'
import type { Routes } from './routes.ts'

export interface SyncPlanOptions {
  readonly core: PlaneCore
  readonly members: Members
  readonly routes: Routes
  readonly syncs: Syncs
}

/** When to compare tables with a peer whose digest differs. */
const COMPARE = {
  usual: { mismatches: 2, everyMs: COMPARE_EVERY_MS, whole: false },
  lacksMember: { mismatches: 1, everyMs: BEAT_MS, whole: true },
}

/** Begins the syncs that are due, unless one with the same peer is running. */
export function beginSyncs(options: SyncPlanOptions, nowMs: number): void {
  const { members, routes, syncs } = options
  for (const node of members.doubted(nowMs)) {
    const source = sourceFor(routes, node, nowMs)
    if (source && nowMs >= source.syncAgainAtMs) syncs.start(source.node, true)
  }
  const compare = lacksMember(options, nowMs) ? COMPARE.lacksMember : COMPARE.usual
  // A backlog explains different digests, and a sync would send its records a second time.
  const isBehind = awaitsBacklog(options, nowMs)
  for (const link of routes.links.values()) {
    const isDue = link.needsSync && !link.isSilent(nowMs) && nowMs >= link.syncAgainAtMs
    // Clear the flag first: if the outbox overflows during this sync, another one must follow.
    if (isDue && !syncs.isRunning(link.node)) {
      link.needsSync = false
      syncs.start(link.node, true)
    }
    if (isDue || isBehind || link.outbox.hasBacklog(nowMs)) continue
    if (link.mismatches >= compare.mismatches && nowMs - link.comparedAtMs >= compare.everyMs) {
      link.comparedAtMs = nowMs
      syncs.start(link.node, compare.whole)
    }
  }
}

/** Whether a live peer reports a backlog for this node, for less than `CATCH_UP_MAX_MS` so far. */
function awaitsBacklog({ members, routes }: SyncPlanOptions, nowMs: number): boolean {
  return [...routes.links.values()].some(({ node, backlogSinceMs }) => {
    if (backlogSinceMs === UNKNOWN) return false
    return nowMs - backlogSinceMs < CATCH_UP_MAX_MS && members.isAlive(node, nowMs)
  })
}

/** Whether this node hears a live node that it does not know as a member. */
function lacksMember({ core, members }: SyncPlanOptions, nowMs: number): boolean {
  return members.alive(nowMs).some((node) => {
    const entry = memberEntry(core, node)
    return !entry || !isLive(entry.record)
  })
}

/** Returns a peer that has all changes of a node: the node itself, or a peer that reaches it directly. */
function sourceFor(routes: Routes, node: string, nowMs: number): PeerLink | undefined {
  const own = routes.links.get(node)
  // No peer can have synchronized with a node that is still booting.
  if (own?.isDirect(nowMs) === true && (own.isBooting || nowMs >= own.syncAgainAtMs)) return own
  for (const link of routes.links.values()) {
    if (link.isDirect(nowMs) && link.direct.has(node)) return link
  }
  return own
}
