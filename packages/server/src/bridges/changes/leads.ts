/**
 * Decides which events of instances may be effects of a machine. An event's *lead* is the time before
 * it in which the action behind it may have begun. Pure.
 *
 * @module
 */

import type { ChangeAction } from '@rollcall/protocol'
import { reasonsOf, type Transition } from '../../instances/index.ts'
import type { ChangeRecord } from './record.ts'

type Lead = Pick<ChangeRecord, 'leadMs'>

/**
 * The maximum lead after heartbeats stop. An expired instance appears in the row of its machine only
 * if the instance and the machine's agent have expired at most this far apart.
 */
const SILENCE_MAX_MS = 120_000

/** The time that a drain or its end may need for the instances and the catalog together. */
export const LEAD_OF_DRAIN: Lead = { leadMs: 10_000 }
/** The end of a drain changes the catalog first, so no effect precedes its row. */
export const LEAD_OF_UNDRAIN: Lead = { leadMs: 0 }

/** The heartbeats have stopped one ttl before a node reports it. */
export function leadOfSilence({ before }: Transition): Lead {
  return { leadMs: Math.min(before.record.content?.ttlMs ?? 0, SILENCE_MAX_MS) }
}

/** Returns no lead if the event cannot be an effect. A service can lose only an instance that was up. */
export function leadOfEffect(action: ChangeAction, transition: Transition): Lead {
  const { before, after } = transition
  const isLoss = before.status === 'up' && after.status !== 'up'
  if (action === 'silent') return isLoss ? leadOfSilence(transition) : {}
  const isDrained = action === 'drained' && isLoss && reasonsOf(after.record).drain !== undefined
  return isDrained || (action === 'undrained' && isReturned(transition)) ? LEAD_OF_DRAIN : {}
}

/**
 * Whether an operator has ended the machine's drain for this instance. False if the drain has ended
 * by itself, for example because the instance has moved to another machine.
 */
function isReturned({ before, after }: Transition): boolean {
  const { drain } = reasonsOf(before.record)
  return drain !== undefined && reasonsOf(after.record).returnedFrom === drain.machine
}
