/**
 * What a rule of Sentinel does, in words.
 *
 * @module
 */

import type { SentinelRule, SentinelRuleKind } from '@rollcall/protocol'
import { itemsOf, percent, ruleForm, ruleText } from './rule-form.ts'

/** The node has checked the types of the fields that Sentinel knows. */
type Known = Readonly<Partial<Record<string, string | number | boolean>>>
type Parts = readonly (string | false)[]

export const KIND_NAMES: Readonly<Record<SentinelRuleKind, string>> = {
  flow: 'flow rule',
  degrade: 'circuit breaker',
  system: 'system rule',
  authority: 'authority rule',
  param: 'parameter rule',
}

const AT_ONCE = 'at the same time'

const PARTS: Readonly<Record<SentinelRuleKind, (rule: Known) => Parts>> = {
  flow: (rule) => {
    const { count, grade = 1, limitApp, strategy, refResource, controlBehavior } = rule
    const excess = grade === 1 ? controlBehavior : 0
    return [
      `At most ${calls(count)} ${grade === 1 ? 'a second' : AT_ONCE}`,
      limitApp === 'other'
        ? 'from each caller without a rule of its own'
        : Boolean(limitApp) && limitApp !== 'default' && `from ${limitApp}`,
      strategy === 1 && `counted at ${refResource}`,
      strategy === 2 && `through ${refResource}`,
      (excess === 1 || excess === 3) && `after a warm-up of ${rule['warmUpPeriodSec'] ?? 10} s`,
      (excess === 2 || excess === 3) && `waiting up to ${rule['maxQueueingTimeMs'] ?? 500} ms`,
    ]
  },
  degrade: ({ grade = 0, count, timeWindow, ...rule }) => {
    const { slowRatioThreshold = 1, minRequestAmount = 5, statIntervalMs = 1_000 } = rule
    const share = Number(grade === 0 ? slowRatioThreshold : count)
    const amount = grade === 2 ? `over ${count}` : share === 1 ? 'all' : `over ${percent(share)}%`
    const effect = grade === 0 ? `take longer than ${count} ms` : 'fail'
    return [
      `Blocks for ${timeWindow} s if ${amount} of at least ${calls(minRequestAmount)} in ${statIntervalMs} ms ${effect}`,
    ]
  },
  system: (rule) =>
    ruleForm({ kind: 'system', rule, typed: {} }).fields.map(
      ({ label, text, isRare }) => !isRare && text !== '' && `${label}: at most ${text}`,
    ),
  authority: ({ strategy, limitApp }) => [
    `${strategy === 1 ? 'Blocks' : 'Allows only'} ${limitApp}`,
  ],
  param: (rule) => {
    const { count, grade = 1, paramIdx, durationInSec = 1, controlBehavior } = rule
    const period = durationInSec === 1 ? 'a second' : `in ${durationInSec} s`
    const items = itemsOf(rule).length
    return [
      `At most ${calls(count)} ${grade === 1 ? period : AT_ONCE} for each value of argument ${paramIdx}`,
      grade === 1 && controlBehavior === 2 && `waiting up to ${rule['maxQueueingTimeMs'] ?? 0} ms`,
      items > 0 && `with ${items === 1 ? 'one exception' : `${items} exceptions`}`,
    ]
  },
}

export function ruleSentence(kind: SentinelRuleKind, rule: SentinelRule): string {
  const parts = [
    ...PARTS[kind](rule as Known),
    rule['clusterMode'] === true && 'counted by a token server',
    rule['regex'] === true && 'for each resource that matches',
    resourceOf(rule) !== resourceOf(rule).trim() && 'only for the name with its outer spaces',
  ]
  return parts.filter(Boolean).join(', ')
}

/**
 * Two lists as texts to compare, with a line for each rule. A changed rule whose words are in both
 * lists also has its fields, so that no change is invisible.
 */
export function rulesText({
  kind,
  before,
  after,
}: {
  readonly kind: SentinelRuleKind
  readonly before: readonly SentinelRule[]
  readonly after: readonly SentinelRule[]
}): [before: string, after: string] {
  const lineOf = (rule: SentinelRule): string =>
    [resourceOf(rule), ruleSentence(kind, rule)].filter(Boolean).join(': ')
  const textOf = (own: readonly SentinelRule[], other: readonly SentinelRule[]): string => {
    const [lines, same] = [new Set(other.map(lineOf)), new Set(other.map(ruleText))]
    const isHidden = (rule: SentinelRule): boolean =>
      lines.has(lineOf(rule)) && !same.has(ruleText(rule))
    return own
      .map((rule) => lineOf(rule) + (isHidden(rule) ? `\n  ${ruleText(rule)}` : ''))
      .join('\n')
  }
  return [textOf(before, after), textOf(after, before)]
}

/** Empty for a system rule. */
export function resourceOf({ resource }: SentinelRule): string {
  return typeof resource === 'string' ? resource : ''
}

function calls(count: Known[string]): string {
  return count === 1 ? '1 call' : `${count} calls`
}
