/**
 * Creates and writes the tombstone of a cancel.
 *
 * @module
 */

import { UNKNOWN } from '../constants.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { Life } from '../record/record.ts'
import type { Stamp } from '../record/stamp.ts'
import type { Entry } from '../table/entry.ts'
import type { WriteContext } from './write-context.ts'

interface Cancelling extends Pick<WriteContext, 'local'> {
  readonly tomb: Life
  readonly nowMs: number
  readonly detail: string
}

export function writeTombstone(
  core: PlaneCore,
  entry: Entry,
  { tomb, nowMs, local, detail }: Cancelling,
): void {
  core.write(entry, { life: tomb, local }, { event: 'cancelled', detail, reason: 'cancelled' })
  core.neighbours.forget(entry)
  entry.hidden = false
  entry.hideAtMs = UNKNOWN
  core.scheduleTombstone(entry, nowMs)
  core.options.metrics.cancels.inc()
}

/** Returns the life that cancels a lifetime. */
export function tombstoneOf(core: PlaneCore, life: Life | null, lifetime: Stamp): Life {
  return {
    lifetime,
    cancelled: true,
    lifeVersion: core.stamps.next(life?.lifeVersion),
    evicted: false,
    home: life?.home ?? core.stamps.origin,
    tombAtMs: core.options.clock.wallMs(),
  }
}
