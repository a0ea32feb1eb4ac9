/**
 * Decides whether two states of a record differ in more than their life.
 *
 * @module
 */

import { isSameFacts } from './facts.ts'
import type { Content, InstanceRecord } from './record.ts'

/** Ignores the life, which claims and refreshes change. */
export function hasSameFacts(before: InstanceRecord, after: InstanceRecord): boolean {
  return before.content === after.content && before.override === after.override
}

/** Ignores the life, which clients do not see. Claims and refreshes only change the life. */
export function isSameToClients(before: InstanceRecord, after: InstanceRecord): boolean {
  return (
    sameContent(before.content, after.content) &&
    (before.override?.value ?? null) === (after.override?.value ?? null)
  )
}

/** Ignores the node that wrote the content, since two nodes may accept the same registration at once. */
function sameContent(before: Content | null, after: Content | null): boolean {
  if (before === after) return true
  if (before === null || after?.contentVersion.at !== before.contentVersion.at) return false
  const { registeredAtMs, upSinceMs } = before
  const sameTimes = registeredAtMs === after.registeredAtMs && upSinceMs === after.upSinceMs
  return sameTimes && isSameFacts(before, after)
}
