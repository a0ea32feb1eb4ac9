/**
 * A request for an override gets a new stamp, even if its node already has that override.
 * Otherwise it would lose to an earlier change that another node has accepted and not yet sent.
 * Such a repetition only moves the stamp: it keeps the principal, and is not an event.
 * `SPEC.md` lists the exceptions to this rule, O9.
 *
 * @module
 */

import { isOfUncertainOrigin } from './override-origin.ts'
import { reasonsOf } from './reasons-codec.ts'
import { isSameReasons } from './reasons.ts'
import type { InstanceRecord, Override } from './record.ts'

/** Whether `override` has the same value and the same reasons as the override of the record. */
export function isRepeatedOverride(before: InstanceRecord, override: Override): boolean {
  // This value applies to the moment of its stamp, so it is always new.
  if (override.value === 'protection_ended') return false
  const after = { ...before, override }
  return (
    override.value === (before.override?.value ?? null) &&
    isOfUncertainOrigin(after) === isOfUncertainOrigin(before) &&
    isSameReasons(reasonsOf(after), reasonsOf(before))
  )
}
