/**
 * Syntax rules and retention rules belong to a prefix, so they do not follow keys that are copied
 * or moved. This module reports which rules the new names lack, and which commands add them. It
 * does no I/O.
 *
 * @module
 */

import { shellWord, syntaxRuleOf, type KvSyntax } from '@rollcall/protocol'

interface RetentionRule {
  readonly prefix: string
  readonly versions: number
}

export interface PrefixRules {
  /** The prefixes under which nodes refuse values with syntax errors. */
  readonly syntax: KvSyntax
  readonly retention: readonly RetentionRule[]
  /** The retention of keys that no rule covers. */
  readonly defaults: readonly RetentionRule[]
}

/** A copy or move between two keys, or between two folders. */
export interface Transfer {
  readonly kind: 'copy' | 'move'
  readonly from: string
  readonly to: string
  readonly isPrefix: boolean
}

/** Returns one note for each kind of rule that stays behind, and one for the versions of moved keys. */
export function leftRuleNotes(transfer: Transfer, rules: PrefixRules): string[] {
  return [
    ...syntaxNote(transfer, rules),
    ...retentionNote(transfer, rules),
    ...versionsNote(transfer, rules),
  ]
}

function syntaxNote(transfer: Transfer, { syntax }: PrefixRules): string[] {
  const prefixes = [...syntax.prefixes]
  const strictPrefixes = [...(syntax.strictPrefixes ?? [])]
  const commands: string[] = []
  for (const [old, next] of namesOf(transfer, syntax.prefixes)) {
    const source = syntaxRuleOf(syntax, old)
    const target = syntaxRuleOf({ prefixes, strictPrefixes }, next)
    if (source?.isStrict && !target?.isStrict) {
      strictPrefixes.push(next)
      commands.push(`rollcall kv syntax set ${shellWord(next)} --strict`)
    } else if (source && !target) {
      prefixes.push(next)
      commands.push(`rollcall kv syntax set ${shellWord(next)}`)
    }
  }
  if (commands.length === 0) return []
  return [
    `A syntax rule covers the source, but stays with the old name. To refuse broken values under the new name too, run: ${commands.join(' && ')}`,
  ]
}

function retentionNote(transfer: Transfer, rules: PrefixRules): string[] {
  const added: RetentionRule[] = []
  for (const [old, next] of namesOf(transfer, prefixesOf(rules))) {
    // Never suggest a shorter history than the target already has.
    const versions = Math.max(keptBy(rules, old), keptBy(rules, next))
    const advised = { ...rules, retention: [...added, ...rules.retention] }
    if (keptBy(advised, next) !== versions) added.push({ prefix: next, versions })
  }
  if (added.length === 0) return []
  const commands = added.map(
    ({ prefix, versions }) =>
      `rollcall kv retention set ${shellWord(prefix)} --versions ${versions}`,
  )
  return [
    `The source keeps a history, but its retention rule stays with the old name. To keep as many versions under the new name, run: ${commands.join(' && ')}`,
  ]
}

function versionsNote(transfer: Transfer, rules: PrefixRules): string[] {
  const { kind, from, isPrefix } = transfer
  const hasHistory = namesOf(transfer, prefixesOf(rules)).some(([old]) => keptBy(rules, old) > 0)
  if (kind === 'copy' || !hasHistory) return []
  const key = isPrefix ? `${from}KEY` : from
  return [
    `The history cannot move: earlier versions stay under the old name for as long as a retention rule covers it. To see them, run: rollcall kv history ${shellWord(key)}`,
  ]
}

/** Returns the old and the new name of the source, and of each prefix inside it. Outer names come first. */
function namesOf(
  { from, to, isPrefix }: Transfer,
  prefixes: readonly string[],
): [old: string, next: string][] {
  // If the target is inside the source, the keys of the target stay where they are.
  const isInTarget = (prefix: string): boolean => to.startsWith(from) && prefix.startsWith(to)
  const inner = prefixes.filter((one) => isPrefix && one.startsWith(from) && !isInTarget(one))
  return [from, ...inner].sort().map((old) => [old, to + old.slice(from.length)])
}

function prefixesOf({ retention, defaults }: PrefixRules): string[] {
  return [...retention, ...defaults].map(({ prefix }) => prefix)
}

/**
 * Returns how many versions are kept for a name. The rule with the longest prefix applies. If two
 * rules have the same prefix, the first applies.
 */
function keptBy({ retention, defaults }: PrefixRules, name: string): number {
  const longest = (rules: readonly RetentionRule[]): RetentionRule | undefined =>
    rules
      .filter(({ prefix }) => name.startsWith(prefix))
      .sort((left, right) => right.prefix.length - left.prefix.length)[0]
  return (longest(retention) ?? longest(defaults))?.versions ?? 0
}
