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

/** The time that a drain or its end may need for the instances and the catalog together. */
const COMMAND_MS = 10_000
/** An effect appears at the time of its cause, so they must not be far apart. */
const SILENCE_MAX_MS = 120_000

/** A drain changes the instances before the catalog. */
export const LEAD_OF_DRAIN: Lead = { leadMs: COMMAND_MS }
/** The end of a drain changes the catalog first. */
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
  // The drain of an instance also ends when it leaves its machine, but without this mark.
  const isReturned = action === 'undrained' && reasonsOf(after.record).returnedFrom !== undefined
  return isDrained || isReturned ? { leadMs: COMMAND_MS } : {}
}
