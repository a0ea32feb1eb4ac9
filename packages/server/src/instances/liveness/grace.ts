/**
 * Keeps instances whose renewals may arrive at nodes that this node cannot reach.
 *
 * A node that is cut off keeps everything that it shows. In the other part of a split cluster, a
 * client behind a load balancer sends some renewals to the lost nodes, so it gets more time.
 * Such a client is *roaming*: its last renewals have arrived at different nodes.
 *
 * @module
 */

import { GRACE_TTLS, QUIET_MS, ROAMING_RENEWALS, UNKNOWN } from '../constants.ts'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { forbidsProtection, policyOf } from '../protection/protection.ts'
import { ageLeftMs, isNearHorizon } from '../retention/horizon.ts'

/**
 * Keeps an entry visible past its expiry at `dueAtMs`, if its renewals may have gone to an
 * unreachable node. Returns true if the entry was kept; its next step is then already scheduled.
 */
export function postponeLapse(
  core: PlaneCore,
  entry: Entry,
  { dueAtMs, nowMs }: { readonly dueAtMs: number; readonly nowMs: number },
): boolean {
  const { isHolding, missesMember } = core.neighbours.isolation
  if (isHolding && !forbidsProtection(policyOf(entry.service))) {
    core.isolate(entry)
    ageOutOfDigest(core, entry, nowMs)
    return true
  }
  const ttlMs = entry.record.content?.ttlMs ?? 0
  const untilMs = dueAtMs + (GRACE_TTLS - 1) * ttlMs
  if (!missesMember || entry.roaming === 0 || nowMs >= untilMs) return false
  core.wheel.schedule(entry, untilMs)
  return true
}

/**
 * Peers remove a record from their digests shortly before the horizon, so this node must do the
 * same for a held record. Nothing else is scheduled, because all entries are visited when the
 * isolation ends.
 */
function ageOutOfDigest(core: PlaneCore, entry: Entry, nowMs: number): void {
  if (!entry.inDigest) return
  if (isNearHorizon(core, entry)) core.removeFromDigest(entry)
  else core.wheel.schedule(entry, nowMs + ageLeftMs(core, entry) - QUIET_MS)
}

/** Call this for each renewal that a client sends to this node, before `lastRenewalMs` changes. */
export function noteDirect(entry: Entry, nowMs: number): void {
  const { lastRenewalMs, record, wasForwarded } = entry
  const ttlMs = record.content?.ttlMs ?? 0
  // Clients renew after a third of the ttl, so another node received a renewal in between.
  const wasElsewhere = lastRenewalMs !== UNKNOWN && nowMs - lastRenewalMs > ttlMs / 2
  note(entry, wasForwarded || wasElsewhere)
  entry.wasForwarded = false
}

/** Call this for each renewal that another node forwards to this home. */
export function noteForwarded(entry: Entry): void {
  note(entry, !entry.wasForwarded)
  entry.wasForwarded = true
}

/** Counts down, so that a client that switched nodes only once soon stops counting as roaming. */
function note(entry: Entry, hasSwitched: boolean): void {
  if (hasSwitched) entry.roaming = ROAMING_RENEWALS
  else if (entry.roaming > 0) entry.roaming -= 1
}
