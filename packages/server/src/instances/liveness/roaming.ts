/**
 * Detects clients that send their renewals to several nodes, as behind a load balancer. While a
 * member is lost, renewals that it receives are missing here, so `grace.ts` gives these clients
 * more time.
 *
 * @module
 */

import { ROAMING_RENEWALS, UNKNOWN } from '../constants.ts'
import type { Entry } from '../table/entry.ts'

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
