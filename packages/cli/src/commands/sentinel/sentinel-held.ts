/**
 * Shows the rules that a machine has from its code or from a data source.
 *
 * @module
 */

import type { SentinelRulesAt } from '@rollcall/client'
import { countText } from '@rollcall/protocol'
import type { Call } from '../../action.ts'
import { readUnmanaged } from './sentinel-erased.ts'

export async function printHeld(call: Call, at: SentinelRulesAt): Promise<void> {
  const held = await call.client.sentinel.heldRules(at)
  call.print(held, JSON.stringify(held.rules, undefined, 2))
  if (!call.json) call.warn(`These are the ${at.kind} rules that ${held.machine} has now.`)
}

/** Writes to stderr, since scripts take any output of `rules get` for stored rules. */
export async function showOwnRules(call: Call, at: SentinelRulesAt): Promise<void> {
  const held = await readUnmanaged(call.client.sentinel, at)
  if (!held || held.rules.length === 0) return
  const count = countText(held.rules.length, `${at.kind} rule`)
  call.warn(
    `${held.machine} has ${count} of its own, for example from a data source or its code. With --held, they go to standard output:`,
  )
  for (const rule of held.rules) call.warn(JSON.stringify(rule))
}
