/**
 * Handles the status that a protocol has left on an instance that ended some time ago. The original
 * registry has forgotten such a status, so deployment scripts disable an instance, kill it, and expect
 * its successor to get traffic. Other users rely on the status to last, which is the default.
 *
 * The node that accepts the next registration decides. No timer is needed, since nobody sees the
 * status of an instance that has ended.
 *
 * @module
 */

import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import { changedOverrideNote } from '../reads/history.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { statusBy } from '../record/reasons.ts'
import { isLive } from '../record/record.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { overrideWithout } from './overrides.ts'
import type { WriteContext } from './write-context.ts'

/** Ends an old status or warns of it. Call it before an ephemeral instance registers. */
export function reviewOldStatus(core: PlaneCore, entry: Entry, { local }: WriteContext): void {
  const { record } = entry
  const { statusExpiry } = core.options
  if (!record.override || !statusExpiry) return
  const { protocol, afterMs, isApplied, option } = statusExpiry
  const endedMs = endedForMs(core, entry)
  const status = endedMs > afterMs ? statusBy(reasonsOf(record), protocol) : undefined
  if (status === undefined) return
  if (!isApplied) {
    core.limitedLog.warn(
      { ...instanceKeyOf(entry), protocol, status, endedMs, option },
      'a registration inherited the status of an old update; if that was not intended, update the instance again, or set the option that lets such updates expire',
    )
    return
  }
  const { over, ...rest } = overrideWithout(core, record, { protocol })
  // Nobody has requested the expiry, so it must not override a drain that this node has not
  // received yet. It therefore takes the earliest stamp that wins over the expired update.
  const override = { ...rest, over: { at: record.override.over.at + 1, by: over.by } }
  const note = changedOverrideNote(record, override)
  core.write(
    entry,
    { override, local },
    note && { ...note, detail: `the update through "${protocol}" expired` },
  )
}

/** Returns how long ago an instance ended, or 0 if it has not ended or the time is unknown. */
function endedForMs(core: PlaneCore, { record, hidden, hideAtMs }: Entry): number {
  // The instances of a lost or restarted node are hidden, and get no tombstone.
  if (isLive(record)) return hidden && hideAtMs !== UNKNOWN ? core.time.lastMs - hideAtMs : 0
  const endedAtMs = record.life?.tombAtMs
  return endedAtMs ? core.options.clock.wallMs() - endedAtMs : 0
}
