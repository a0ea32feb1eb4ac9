/**
 * Compares the machines of an application in the instance plane with their records in the catalog,
 * and returns what to write. Heartbeats are not written, only changes.
 *
 * @module
 */

import type { SentinelRecord, StoredMachine } from '../../catalog/index.ts'
import type { ShownInstance } from '../../instances/index.ts'
import {
  decides,
  machineAddressOf,
  recordOf,
  silentSinceMs,
  type HealthOptions,
} from './machine.ts'

/** A record to write; undefined removes the machine. */
export interface RecordChange {
  readonly id: string
  readonly record: SentinelRecord | undefined
  /** The revision of the current record, or 0 if there is none. */
  readonly ifRevision: number
}

export interface AppReviewOptions extends HealthOptions {
  /** Whether a machine that is missing in the plane would have sent a heartbeat by now. */
  readonly hasListened: boolean
  /** Time since its last heartbeat after which a machine is removed. 0: never. */
  readonly removeAfterMs: number
  /** Like `removeAfterMs`, for all machines of an application that has no healthy machine. */
  readonly removeAppAfterMs: number
  /** Epoch milliseconds. */
  readonly wallMs: number
}

export function review(
  shown: Iterable<ShownInstance>,
  stored: ReadonlyMap<string, StoredMachine>,
  options: AppReviewOptions,
): readonly RecordChange[] {
  const changes: RecordChange[] = []
  const present = new Set<string>()
  for (const instance of shown) {
    const { id } = instance
    if (!machineAddressOf(id)) continue
    present.add(id)
    const known = stored.get(id)
    if (!decides(instance, options)) continue
    const record = { ...recordOf(instance), seenAtMs: silentSinceMs(instance, known, options) }
    if (!known || !isSame(known, record)) {
      changes.push({ id, record, ifRevision: known?.revision ?? 0 })
    }
  }
  // After a start, machines may not have reported yet.
  if (!options.hasListened) return changes
  const missing = Array.from(stored).filter(([id]) => !present.has(id))
  const removeAfterMs = lifetimeOf(missing, present.size > 0, options)
  for (const [id, { revision: ifRevision, ...known }] of missing) {
    const { seenAtMs } = known
    if (seenAtMs === undefined) {
      const record = { ...known, seenAtMs: options.wallMs - options.unhealthyAfterMs }
      changes.push({ id, record, ifRevision })
    } else if (options.wallMs - seenAtMs > removeAfterMs) {
      changes.push({ id, record: undefined, ifRevision })
    }
  }
  return changes
}

/** Returns how long after its last heartbeat a missing machine is removed. */
function lifetimeOf(
  missing: readonly (readonly [string, StoredMachine])[],
  hasPresent: boolean,
  { removeAfterMs, removeAppAfterMs, wallMs }: AppReviewOptions,
): number {
  const newestMs = Math.max(...missing.map(([, { seenAtMs }]) => seenAtMs ?? wallMs))
  const isAppGone = !hasPresent && removeAppAfterMs > 0 && wallMs - newestMs > removeAppAfterMs
  if (isAppGone) return 0
  return removeAfterMs > 0 ? removeAfterMs : Number.POSITIVE_INFINITY
}

function isSame(left: SentinelRecord, right: SentinelRecord): boolean {
  return (
    left.hostname === right.hostname &&
    left.appType === right.appType &&
    left.version === right.version &&
    left.seenAtMs === right.seenAtMs
  )
}
