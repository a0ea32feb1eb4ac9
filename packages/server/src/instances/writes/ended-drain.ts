/**
 * Warns when a request through another protocol ends an operator's drain. Such a request is valid,
 * but some clients send a status with every change of the weight or metadata.
 *
 * @module
 */

import type { PlaneCore } from '../plane-core.ts'
import type { InstanceKey } from '../record/instance-key.ts'
import { isOfUncertainOrigin } from '../record/override-origin.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { statusBy } from '../record/reasons.ts'
import type { InstanceRecord, Override, Patch } from '../record/record.ts'
import type { WriteContext } from './write-context.ts'

interface AppliedPatch {
  readonly patch: Patch & WriteContext
  readonly before: InstanceRecord
  /** The override that the patch has written, if any. */
  readonly override: Override | null
}

export function warnOfEndedDrain(
  core: PlaneCore,
  key: InstanceKey,
  { patch, before, override }: AppliedPatch,
): void {
  // A protocol that acts as an operator may have set the drain itself, so a request that only sets
  // the status is an ordinary undrain.
  const protocol = patch.protocol ?? (patch.metadata ? patch.via : undefined)
  if (protocol === undefined || !override || isOfUncertainOrigin(before)) return
  if (!isDrainedByOperator(before) || isDrainedByOperator({ ...before, override })) return
  core.limitedLog.warn(
    { ...key, protocol, principal: patch.principal },
    'another protocol ended the drain of an operator; if that was not intended, drain the instance again',
  )
}

function isDrainedByOperator(record: InstanceRecord): boolean {
  return statusBy(reasonsOf(record), undefined) === 'out_of_service'
}
