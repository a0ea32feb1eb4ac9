/**
 * Names who has set the status of an instance, for the sentences of the timeline.
 *
 * @module
 */

import type { ChangeNote } from '../change-note.ts'
import { principalIn, principalText } from '../reads/history.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { signedReason } from '../record/reasons.ts'
import { statusOverride, type InstanceRecord } from '../record/record.ts'

const CLIENT = 'the client'
const OPERATOR = 'an operator'

/** Returns who has set the effective status of a record. */
export function setterOf(record: InstanceRecord): string {
  if (statusOverride(record) === undefined) {
    const persistence = record.content?.persistence
    const isChecked = persistence && (persistence.checker !== 'none' || persistence.checks)
    return isChecked ? 'a check' : CLIENT
  }
  const signature = record.override?.principal
  const principal = signature === undefined ? undefined : principalText(signature)
  const { protocol } = signedReason(reasonsOf(record)) ?? {}
  if (protocol === undefined) return principal ?? OPERATOR
  return `${principal ?? 'a caller'} with the protocol "${protocol}"`
}

/**
 * Returns the setter that an event suggests. It can differ from the real one: for example, a drain
 * also decides the status after a later registration.
 */
export function impliedSetter({ event, detail = '' }: ChangeNote): string {
  return event === 'override_set' ? (principalIn(detail) ?? OPERATOR) : CLIENT
}
