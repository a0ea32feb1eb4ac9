/**
 * Describes Sentinel rules in sentences.
 *
 * @module
 */

import {
  isObject,
  SENTINEL_RULE_FIELDS,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import { itemsOf, pathsOf, percent, resourceOf, ruleForm, ruleText } from './rule-form.ts'

/** A rule with typed fields. The node has validated the types of the fields that Sentinel knows. */
type Known = Readonly<Partial<Record<string, string | number | boolean>>>
type Parts = readonly (string | false)[]

export interface RulesChange {
  readonly kind: SentinelRuleKind
  readonly before: readonly SentinelRule[]
  readonly after: readonly SentinelRule[]
}

export const KIND_NAMES: Readonly<Record<SentinelRuleKind, string>> = {
  flow: 'flow rule',
  degrade: 'circuit breaker',
  system: 'system rule',
  authority: 'authority rule',
  param: 'parameter rule',
  gateway: 'gateway rule',
  api: 'API group',
}

const AT_ONCE = 'at the same time'

const PARTS: Readonly<Record<SentinelRuleKind, (rule: Known) => Parts>> = {
  flow: (rule) => {
    const { count, grade = 1, limitApp, strategy, refResource, controlBehavior } = rule
    const excess = grade === 1 ? controlBehavior : 0
    return [
      `At most ${calls(count)} ${periodOf(grade)}`,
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
    const { count, grade = 1, paramIdx, durationInSec, controlBehavior } = rule
    const items = itemsOf(rule).length
    return [
      `At most ${calls(count)} ${periodOf(grade, durationInSec)} for each value of argument ${paramIdx}`,
      grade === 1 && controlBehavior === 2 && `waiting up to ${rule['maxQueueingTimeMs'] ?? 0} ms`,
      items > 0 && `with ${items === 1 ? 'one exception' : `${items} exceptions`}`,
    ]
  },
  gateway: ({ count, grade = 1, intervalSec, burst, controlBehavior, paramItem, ...rule }) => [
    `At most ${calls(count)} ${periodOf(grade, intervalSec)} to the ${rule['resourceMode'] === 1 ? 'API group' : 'route'}`,
    isObject(paramItem) && attributeOf(paramItem as Known),
    grade === 1 &&
      (controlBehavior === 2
        ? `waiting up to ${rule['maxQueueingTimeoutMs'] ?? 500} ms`
        : Boolean(burst) && `${burst} more in a burst`),
  ],
  api: (rule) =>
    pathsOf(rule).map(
      ({ pattern, matchStrategy }, at) =>
        `${at === 0 ? 'Groups the calls of ' : ''}${matchStrategy ? 'paths that match ' : ''}${pattern}`,
    ),
}

export function ruleSentence(kind: SentinelRuleKind, rule: SentinelRule): string {
  const parts = [
    ...PARTS[kind](rule as Known),
    rule['clusterMode'] === true && 'counted by a token server if one has the rule',
    rule['regex'] === true && 'for each resource that matches',
    resourceOf(rule) !== resourceOf(rule).trim() && 'only for the name with its outer spaces',
  ]
  return parts.filter(Boolean).join(', ')
}

/**
 * Returns the two rule lists as texts to compare, with one line for each rule. If a rule has
 * changed but its sentence has not, its JSON is added, so that every change is visible.
 */
export function rulesText({ kind, before, after }: RulesChange): [before: string, after: string] {
  const lineOf = (rule: SentinelRule): string =>
    [resourceOf(rule), ruleSentence(kind, rule)].filter(Boolean).join(': ')
  const textOf = (own: readonly SentinelRule[], other: readonly SentinelRule[]): string => {
    const lines = new Set(other.map(lineOf))
    const same = new Set(other.map(ruleText))
    const isHidden = (rule: SentinelRule): boolean =>
      lines.has(lineOf(rule)) && !same.has(ruleText(rule))
    return own
      .map((rule) => lineOf(rule) + (isHidden(rule) ? `\n  ${ruleText(rule)}` : ''))
      .join('\n')
  }
  return [textOf(before, after), textOf(after, before)]
}

/** Describes the request attribute by which a gateway rule counts calls. */
function attributeOf({ parseStrategy = 0, fieldName, pattern, matchStrategy }: Known): string {
  const names = SENTINEL_RULE_FIELDS.gateway['paramItem']?.fields?.['parseStrategy']?.choices
  const attribute = names?.[Number(parseStrategy)]
  const verb = matchStrategy === 2 ? 'matches' : matchStrategy === 3 ? 'contains' : 'is'
  const each = Number(parseStrategy) < 2 ? attribute : `value of the ${attribute} ${fieldName}`
  return `for each ${each}${pattern ? ` that ${verb} ${pattern}` : ''}`
}

function periodOf(grade: Known[string] = 1, seconds: Known[string] = 1): string {
  if (grade !== 1) return AT_ONCE
  return seconds === 1 ? 'a second' : `in ${seconds} s`
}

function calls(count: Known[string]): string {
  return count === 1 ? '1 call' : `${count} calls`
}
