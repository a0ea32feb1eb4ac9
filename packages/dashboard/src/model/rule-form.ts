/**
 * What the form of a rule shows and saves. A draft has only the typed texts, so all other fields of
 * the rule stay as they are.
 *
 * @module
 */

import type { SentinelRule, SentinelRuleKind } from '@rollcall/protocol'
import { ruleFields, type RuleField } from './rule-fields.ts'

/** Texts by the label of their field, since the unit of `count` changes with a choice. */
export type Typed = Readonly<Record<string, string>>

export interface RuleDraft {
  readonly kind: SentinelRuleKind
  readonly rule: SentinelRule
  readonly typed: Typed
}

/** A value of a parameter with a limit of its own. */
export interface ParamItem {
  readonly object?: string
  readonly classType?: string
  readonly count?: number | undefined
}

export function percent(share: number): number {
  return Number((share * 100).toPrecision(12))
}

/** The fields that the form shows, each with its text. */
export function shownFields({ kind, rule, typed }: RuleDraft): (RuleField & { text: string })[] {
  const own = new Set(ruleFields(kind, rule).map(({ label }) => label))
  const chosen = { ...rule }
  // A choice may show another choice.
  for (let pass = 0; pass < 2; pass += 1) {
    for (const { name, label, type } of ruleFields(kind, chosen)) {
      if (type === 'choice' && label in typed) chosen[name] = Number(typed[label])
    }
  }
  return ruleFields(kind, chosen).map((field) => {
    const hasOtherUnit = field.name === 'count' && !own.has(field.label)
    return { ...field, text: typed[field.label] ?? (hasOtherUnit ? '' : textOf(field, rule)) }
  })
}

/** The rule with the typed values of the fields that are shown. */
export function editedRule(draft: RuleDraft): SentinelRule {
  const changed = shownFields(draft).filter(({ label }) => label in draft.typed)
  return { ...draft.rule, ...Object.fromEntries(changed.map((one) => [one.name, valueOf(one)])) }
}

/** Replaces the rule at `index`, or adds one if there is none. */
export function withRule(
  rules: readonly SentinelRule[],
  index: number,
  rule: SentinelRule,
): SentinelRule[] {
  return index < 0 ? [...rules, rule] : rules.with(index, rule)
}

/**
 * Finds the rule `before[index]` in a later list: unchanged, or as the only changed rule of its
 * resource. Returns -1 if it is gone, or if that is unclear.
 */
export function laterIndex(
  before: readonly SentinelRule[],
  index: number,
  after: readonly SentinelRule[],
): number {
  const rule = before[index]
  if (!rule) return -1
  const same = after.map(ruleText).indexOf(ruleText(rule))
  if (same >= 0) return same
  const onlyIn = (one: readonly SentinelRule[], other: readonly SentinelRule[]): SentinelRule[] => {
    const known = new Set(other.map(ruleText))
    return one.filter((each) => each['resource'] === rule['resource'] && !known.has(ruleText(each)))
  }
  const [added, ...more] = onlyIn(after, before)
  const isClear = added && more.length === 0 && onlyIn(before, after).length === 1
  return isClear ? after.indexOf(added) : -1
}

/** Equal for equal rules, whatever the order of their fields. */
export function ruleText(rule: SentinelRule): string {
  const sorted = Object.entries(rule).sort(([left], [right]) => (left < right ? -1 : 1))
  return JSON.stringify(Object.fromEntries(sorted))
}

export function itemsOf({ paramFlowItemList: items }: SentinelRule): readonly ParamItem[] {
  return Array.isArray(items) ? (items as ParamItem[]) : []
}

function textOf({ name, type, absent, empty }: RuleField, rule: SentinelRule): string {
  const value = (rule[name] ?? absent) as string | number | undefined
  if (value === undefined || (empty && value === absent)) return ''
  return String(type === 'share' ? percent(Number(value)) : value)
}

function valueOf({ type, absent, text }: RuleField & { text: string }): unknown {
  if (text === '') return absent
  if (type === 'text') return text
  return type === 'share' ? Number((Number(text) / 100).toPrecision(12)) : Number(text)
}
