/**
 * Decides whether the heartbeat of an instance is overdue. The result is computed on request, so it
 * needs no timer and is not reported to watchers as a change.
 *
 * @module
 */

import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { LiveRecord } from '../record/record.ts'
import { Entry, type LastBeat, type ShownInstance } from '../table/entry.ts'

/**
 * Describes an instance whose heartbeats have stopped. It uses durations, because they mean the
 * same on every node.
 */
export interface Silence {
  /** The time since the last heartbeat. Absent if the node that received it is lost. */
  readonly forMs?: number
  /** The time until its ttl ends. */
  readonly leftMs: number
}

/**
 * What this node knows about the heartbeats of an instance. `elsewhere` means that only its home
 * knows. Undefined means that the heartbeats arrive, or that this node expects none.
 */
export type Heard = Silence | 'elsewhere' | undefined

/**
 * The fraction of the ttl after which a heartbeat is overdue. Most clients renew after a third of
 * the ttl, and all renew after half of it at the latest.
 */
const OVERDUE_SHARE = 0.5
/**
 * The same fraction for the reports of TTL checks. Their interval follows no convention, and Spring
 * sends them after two thirds of the ttl.
 */
const REPORT_OVERDUE_SHARE = 0.75
const OVERDUE_SHARE_MAX = 0.9
/** A client that is slower than expected is overdue after this multiple of its last interval. */
const GAP_FACTOR = 1.25
/** Extra time for a heartbeat that another node is still forwarding. */
const TRAVEL_MS = 1_000

/**
 * Records the report of a check. Call it when a client has renewed a persistent instance, at this
 * node or at a node that forwarded the renewal.
 */
export function noteReport(core: PlaneCore, entry: Entry, atMs: number): void {
  const checks = entry.record.content?.persistence?.checks
  if (!checks) return
  const lastMs = core.lastReports.get(entry)?.atMs ?? atMs
  if (atMs >= lastMs) core.lastReports.set(entry, { atMs, gapMs: atMs - lastMs })
  if (checks.some(({ isLapsed }) => isLapsed === true)) core.persistentChanges.notify(entry)
}

export function heardOf(core: PlaneCore, entry: ShownInstance): Heard {
  if (!(entry instanceof Entry) || !entry.home || entry.homeZone) return undefined
  if (entry.heldSinceMs > 0 || !core.canLapse(entry)) return undefined
  const { persistence } = entry.record.content
  const ttlMs = heartbeatTtlMs(entry.record)
  // A node that is cut off cannot tell a dead client from one that uses another node.
  if (ttlMs === undefined || core.neighbours.isolation.isCutOff) return undefined
  const nowMs = core.time.lastMs
  if (entry.home.standing === 'own') {
    if (persistence) return silenceOfCheck(core.lastReports.get(entry), ttlMs, nowMs)
    const forMs = nowMs - entry.lastRenewalMs
    const isOverdue = forMs > overdueAfterMs(ttlMs, OVERDUE_SHARE, entry.renewalGapMs)
    return isOverdue ? { forMs, leftMs: Math.max(0, ttlMs - forMs) } : undefined
  }
  if (entry.hideAtMs === UNKNOWN) return 'elsewhere'
  // The home is lost. A live client would have renewed at another node by now, making that node the
  // home.
  const leftMs = Math.max(0, entry.hideAtMs - nowMs)
  const isOverdue = !persistence && ttlMs - leftMs > overdueAfterMs(ttlMs, OVERDUE_SHARE, 0)
  return isOverdue ? { leftMs } : undefined
}

/**
 * Returns the ttl within which the client must send a heartbeat. A persistent instance is renewed
 * by a node, so only the reports of its first TTL check count as heartbeats.
 */
function heartbeatTtlMs({ content: { persistence, ttlMs } }: LiveRecord): number | undefined {
  if (!persistence) return ttlMs
  const check = persistence.checks?.find((one) => one.ttlMs !== undefined)
  return check?.isLapsed === true || check?.ofNode ? undefined : check?.ttlMs
}

function silenceOfCheck(last: LastBeat | undefined, ttlMs: number, nowMs: number): Heard {
  if (!last) return undefined
  const forMs = nowMs - last.atMs
  // The check has not lapsed, so an older report is from before this node became the home again.
  if (forMs > ttlMs + TRAVEL_MS) return undefined
  const isOverdue = forMs > overdueAfterMs(ttlMs, REPORT_OVERDUE_SHARE, last.gapMs)
  return isOverdue ? { forMs, leftMs: Math.max(0, ttlMs - forMs) } : undefined
}

function overdueAfterMs(ttlMs: number, share: number, gapMs: number): number {
  const expectedMs = Math.max(share * ttlMs, GAP_FACTOR * gapMs)
  return Math.min(expectedMs + TRAVEL_MS, OVERDUE_SHARE_MAX * ttlMs)
}
