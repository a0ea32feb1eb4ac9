/**
 * What a home does for its instances: it tracks their deadlines and refreshes their versions.
 *
 * @module
 */

import { REFRESH_MS, UNKNOWN } from '../constants.ts'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { isLive, withVersion, type LiveRecord } from '../record/record.ts'
import { wallMsOf } from '../record/stamp.ts'

/** Plane time at which an entry lapses, if this node is its home. */
export function deadlineOf(entry: Entry): number {
  return entry.lastRenewalMs + (entry.record.content?.ttlMs ?? 0)
}

/** Schedules an entry for its deadline, or for its next refresh if that is earlier. */
export function watchDeadline(core: PlaneCore, entry: Entry): void {
  if (!core.canLapse(entry)) return
  // With a long ttl, the version could reach the horizon between two renewals.
  const refreshAtMs = core.time.lastMs + REFRESH_MS
  core.wheel.schedule(entry, Math.min(deadlineOf(entry), refreshAtMs))
}

/** True when a version is so old that other nodes may soon drop the record. */
export function isStale(core: PlaneCore, { life }: LiveRecord): boolean {
  return core.options.clock.wallMs() - wallMsOf(life.lifeVersion) > REFRESH_MS
}

/** Gives a record a new version. This node must be its home. Clients see no change. */
export function refresh(core: PlaneCore, entry: Entry): void {
  core.adopt(entry)
  watchDeadline(core, entry)
}

/**
 * Makes this node the home of an entry, after a renewal here. Clients see no change, unless the
 * entry was hidden.
 */
export function claim(core: PlaneCore, entry: Entry): void {
  const { record } = entry
  if (!isLive(record)) return
  core.neighbours.forget(entry)
  entry.hideAtMs = UNKNOWN
  const { life } = record
  const lifeVersion = core.stamps.next(life.lifeVersion)
  core.write(
    entry,
    { life: withVersion(life, lifeVersion, core.stamps.origin) },
    { event: 'claimed' },
  )
  core.options.metrics.claims.inc()
  if (entry.hidden) core.reveal(entry, core.time.lastMs)
  watchDeadline(core, entry)
}
