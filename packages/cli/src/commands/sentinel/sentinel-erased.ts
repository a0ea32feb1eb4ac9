/**
 * Warns if the first stored rules of a kind erase rules that the application has from elsewhere.
 *
 * @module
 */

import type { Sentinel, SentinelRulesAt } from '@rollcall/client'
import {
  SENTINEL_RULE_FIELDS,
  shellWord,
  shownName,
  type SentinelHeldRules,
  type SentinelRule,
  type SentinelRuleKind,
  type SentinelRules,
} from '@rollcall/protocol'
import type { CommandContext } from '../../context.ts'

/** A machine that hangs must not delay a new limit for long. */
const READ_WITHIN_MS = 2_000
const NAMES_SHOWN = 10
const SYSTEM_LIMITS = Object.entries(SENTINEL_RULE_FIELDS.system).flatMap(([name, field]) =>
  field.default === -1 ? [name] : [],
)

/** Returns the rules of one machine, or undefined if rules are stored or they cannot be read. */
export async function readUnmanaged(
  sentinel: Sentinel,
  at: SentinelRulesAt,
): Promise<SentinelHeldRules | undefined> {
  const signal = AbortSignal.timeout(READ_WITHIN_MS)
  try {
    const { revision } = await sentinel.rules(at, { signal })
    return revision === 0 ? await sentinel.heldRules(at, { signal }) : undefined
  } catch {
    // Only the warning depends on these reads, and the write reports its own errors.
    return undefined
  }
}

/** Names what has lost all its rules. A new rule for the same resource is an intended change. */
export function warnOfErased(
  { app, kind, rules }: SentinelRules,
  held: SentinelHeldRules,
  { warn }: CommandContext,
): void {
  const kept = subjectsOf(kind, rules)
  const erased = [...subjectsOf(kind, held.rules)].filter((name) => !kept.has(name))
  if (erased.length === 0) return
  const names = erased.slice(0, NAMES_SHOWN).map((name) => JSON.stringify(name))
  const more = erased.length > NAMES_SHOWN ? ` and ${erased.length - NAMES_SHOWN} more` : ''
  const word = shellWord(shownName(app))
  warn(
    `This erases the ${kind} rules that ${held.machine} had for ${names.join(', ')}${more}. To keep them, add them to your list. If they come from the application's code, you can also run "rollcall sentinel rules delete ${word} ${kind}", restart a machine, and run "rollcall sentinel adopt ${word} --machine IP:PORT".`,
  )
}

function subjectsOf(kind: SentinelRuleKind, rules: readonly SentinelRule[]): Set<string> {
  if (kind === 'system') {
    return new Set(SYSTEM_LIMITS.filter((name) => rules.some((rule) => Number(rule[name]) >= 0)))
  }
  return new Set(rules.map((rule) => String(rule[kind === 'api' ? 'apiName' : 'resource'])))
}
