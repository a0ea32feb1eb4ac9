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

/**
 * Prints the rules of each subject for which the new list has fewer, since no other copy of them may
 * remain. A new rule in place of an old one is an intended change.
 */
export function warnOfErased(
  { app, kind, rules }: SentinelRules,
  held: SentinelHeldRules,
  { warn }: CommandContext,
): void {
  const before = countsOf(kind, held.rules)
  const after = countsOf(kind, rules)
  const hasFewer = (subject: string): boolean =>
    (after.get(subject) ?? 0) < (before.get(subject) ?? 0)
  const erased = held.rules.filter((rule) => subjectsOf(kind, rule).some(hasFewer))
  if (erased.length === 0) return
  const word = shellWord(shownName(app))
  warn(
    `This erases ${kind} rules that ${held.machine} had. If they come from the application's code, you can run "rollcall sentinel rules delete ${word} ${kind}", restart a machine, and run "rollcall sentinel adopt ${word} --machine IP:PORT". If they come from a data source, the nodes now undo its changes. Otherwise, add those that you need to your list: ${JSON.stringify(erased)}`,
  )
}

/** Returns the number of rules for each subject. Sentinel enforces them side by side. */
function countsOf(kind: SentinelRuleKind, rules: readonly SentinelRule[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const subject of rules.flatMap((rule) => subjectsOf(kind, rule))) {
    counts.set(subject, (counts.get(subject) ?? 0) + 1)
  }
  return counts
}

/** Returns what a rule limits. */
function subjectsOf(kind: SentinelRuleKind, rule: SentinelRule): string[] {
  if (kind === 'system') return SYSTEM_LIMITS.filter((name) => Number(rule[name]) >= 0)
  const { resource, apiName, limitApp, paramIdx } = rule
  const caller = kind === 'flow' ? limitApp || 'default' : undefined
  return [JSON.stringify([resource, apiName, caller, paramIdx])]
}
