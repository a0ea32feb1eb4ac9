/**
 * Finds names in a Sentinel rule that are valid, but probably mistyped. Clients compare names
 * exactly, and any text can be a name, so these are warnings for people and never refusals.
 *
 * @module
 */

import { paddingDoubt, trimmedName, visiblyQuoted as quote } from '../text/pasted-text.ts'
import type { SentinelRule, SentinelRuleKind } from './sentinel.ts'

export interface SentinelNameWarning {
  readonly field: string
  /** Says what the rule does as it is written, and how to correct it. */
  readonly message: string
  /** The corrected value of the field. With several values, each needs a rule of its own. */
  readonly corrections: readonly string[]
}

const SEPARATORS = /[\s,，﹐、､﹑;；|｜]+/
/** Full-width brackets are missing, because they are common in Chinese names. */
const FULL_WIDTH = /[０-９Ａ-Ｚａ-ｚ－．＿]/g
const NAME_FIELDS = { resource: 'resource', refResource: 'related resource', apiName: 'API group' }

export function sentinelNameWarnings(
  kind: SentinelRuleKind,
  rule: SentinelRule,
): SentinelNameWarning[] {
  return [...resourceWarnings(rule), ...callerWarnings(kind, rule)]
}

/** Spaces within the name of a resource are common, since it may be an SQL statement. */
function resourceWarnings(rule: SentinelRule): SentinelNameWarning[] {
  return Object.entries(NAME_FIELDS).flatMap(([field, noun]) => {
    const name = rule[field]
    if (typeof name !== 'string') return []
    const doubt = paddingDoubt(name)
    if (!doubt?.suggestion) return []
    const { reason, suggestion: corrected } = doubt
    const message = `The ${noun} ${quote(name)} ${reason}. Write ${quote(corrected)}, unless the name in the application has it too.`
    return [{ field, message, corrections: [corrected] }]
  })
}

function callerWarnings(
  kind: SentinelRuleKind,
  { limitApp, strategy }: SentinelRule,
): SentinelNameWarning[] {
  if (typeof limitApp !== 'string' || (kind !== 'flow' && kind !== 'authority')) return []
  // Only an authority rule has a list of callers.
  const asRead = kind === 'authority' ? limitApp.split(',') : [limitApp]
  const mistyped = asRead.find((name) => (callersIn(name)[0] ?? name) !== name)
  if (mistyped === undefined) return []

  const callers = callersIn(limitApp)
  const corrections = kind === 'authority' ? [callers.join(',')] : callers
  const meant = callersIn(mistyped).map(quote)
  const isAllowList = kind === 'authority' && strategy !== 1
  const effect = isAllowList
    ? `blocks ${meant.join(' and ')}`
    : `does not ${kind === 'flow' ? 'limit' : 'block'} ${meant.join(' or ')}`
  const advice = corrections.length > 1 ? 'one rule for each caller' : quote(callers.join(','))
  const message = `Sentinel reads ${quote(mistyped)} as the exact name of one caller, so this rule ${effect}. Write ${advice}.`
  return [{ field: 'limitApp', message, corrections }]
}

/** Returns the names that a person would read in the text. */
function callersIn(text: string): string[] {
  const plain = trimmedName(text).replaceAll(FULL_WIDTH, (character) => character.normalize('NFKC'))
  return [...new Set(plain.split(SEPARATORS).filter(Boolean))]
}
