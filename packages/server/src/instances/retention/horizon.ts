/**
 * Computes when a record reaches the horizon, the age at which all nodes drop it.
 *
 * @module
 */

import { HORIZON_MS, MEMBER_HORIZON_MS, QUIET_MS } from '../constants.ts'
import type { PlaneOptions } from '../plane-options.ts'
import { isLive } from '../record/record.ts'
import { wallMsOf } from '../record/stamp.ts'
import type { Entry } from '../table/entry.ts'

interface AgeContext {
  readonly options: Pick<PlaneOptions, 'clock'>
  canLapse(entry: Entry): boolean
}

/** Time until a record expires, if no node refreshes it. */
export function ageLeftMs(core: AgeContext, entry: Entry): number {
  const { life } = entry.record
  if (!life) return Number.POSITIVE_INFINITY
  const sinceMs = life.tombAtMs > 0 ? life.tombAtMs : wallMsOf(life.lifeVersion)
  const isMember = !core.canLapse(entry) && isLive(entry.record)
  return sinceMs + (isMember ? MEMBER_HORIZON_MS : HORIZON_MS) - core.options.clock.wallMs()
}

/** True when a record will soon expire. The digest excludes it; see `QUIET_MS`. */
export function isNearHorizon(core: AgeContext, entry: Entry): boolean {
  return ageLeftMs(core, entry) <= QUIET_MS
}
