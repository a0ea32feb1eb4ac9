/**
 * Handles a heartbeat that may also prove that an instance is healthy.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import type { Facts } from '../record/facts.ts'
import type { InstanceRef } from '../record/instance-key.ts'
import { revive } from './register.ts'
import { renew } from './renew.ts'

export interface BeatOutcome {
  /** Whether the heartbeat has changed the status from `down` to `up`. */
  readonly isRevived: boolean
  readonly metadata: Facts['metadata']
}

/** See `InstancePlane.beat`. */
export function beat(
  core: PlaneCore,
  ref: InstanceRef,
  protocol?: Protocol,
): BeatOutcome | undefined {
  const renewal = renew(core, ref, {})
  if (renewal.outcome !== 'renewed') return undefined
  const isRevived = protocol !== undefined && revive(core, renewal.entry, protocol)
  return { isRevived, metadata: renewal.entry.record.content?.metadata ?? {} }
}
