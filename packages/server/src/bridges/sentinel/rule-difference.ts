/**
 * Compares the rules of a machine with the stored rules. Pure. Sending rules again can reset their
 * counters, so the changes that a client makes by itself do not count as differences:
 *
 * - It adds defaults, and an `index` to the `paramItem` of a gateway rule.
 * - It reorders rules and the paths of API groups, and drops duplicates of both.
 * - It replaces a blank `limitApp`, and at the first call a negative `paramIdx`.
 * - It splits system rules, and keeps the lowest value of each limit.
 *
 * @module
 */

import {
  appliesTo,
  isObject,
  SENTINEL_RULE_FIELDS,
  type SentinelFields,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import type { RuleList } from './rule-formats.ts'

/** What a rule does. */
interface Effect {
  /** Equal for rules that differ at most in their `paramIdx`. */
  readonly form: string
  /** The `paramIdx`; 0 for other kinds. */
  readonly position: number
}

type Blur = (text: string) => string

/**
 * Matches non-ASCII characters and `?`, which a client writes for characters that its JVM or
 * servlet container cannot encode.
 */
const GARBLED = /[^\0->@-~]+/g
const SHOWN_MAX = 60

const blurred: Blur = (text) => text.replaceAll(GARBLED, '?')
const exact: Blur = (text) => text

/** Returns how the rules of a machine differ from the stored ones; undefined if they act the same. */
export function differenceOf(
  kind: SentinelRuleKind,
  stored: RuleList,
  held: RuleList,
): string | undefined {
  const blur = /[^\0-\u00FF\uFFFD]/.test(JSON.stringify(held)) ? exact : blurred
  const wanted = effectsOf(kind, stored, blur)
  const has = new Set(asSent(effectsOf(kind, held, blur), wanted).map(keyOf))
  const keys = wanted.map(keyOf)
  const at = keys.findIndex((key) => !has.has(key))
  if (at === -1) return has.size > new Set(keys).size ? `has additional ${kind} rules` : undefined
  if (kind === 'system') return 'has other system rules'
  const name = String(stored[at]?.[kind === 'api' ? 'apiName' : 'resource']).slice(0, SHOWN_MAX)
  return `lacks ${kind} rule ${at + 1} (${JSON.stringify(name)}), or a field of it`
}

/** Returns a text that stays the same when a client loads the same rules again, or uses them. */
export function outlineOf(kind: SentinelRuleKind, held: RuleList): string {
  const forms = effectsOf(kind, held, exact).map(({ form }) => form)
  return forms.sort().join('\n')
}

/**
 * Restores the negative `paramIdx` in the rules that a machine holds. The number of arguments is
 * unknown, so any position may stand for a negative position, but each held rule stands for only
 * one stored rule.
 */
function asSent(held: readonly Effect[], wanted: readonly Effect[]): readonly Effect[] {
  if (wanted.every(({ position }) => position >= 0)) return held
  const missing = new Map(wanted.map((one) => [keyOf(one), one]))
  const distinct = new Map(held.map((one) => [keyOf(one), one]))
  const matched = held.filter((one) => missing.delete(keyOf(one)))
  const matchedKeys = new Set(matched.map(keyOf))
  const replaced = new Map<string, Effect[]>()
  for (const one of missing.values()) {
    if (!replaced.has(one.form)) replaced.set(one.form, [])
    if (one.position < 0) replaced.get(one.form)?.push(one)
  }
  const originOf = ({ form, position }: Effect): Effect | undefined =>
    position < 0 ? undefined : replaced.get(form)?.pop()
  const unknown = [...distinct.values()].filter((one) => !matchedKeys.has(keyOf(one)))
  // Two rules can have become equal, such as the rules for the first and for the last argument of a
  // call with one argument.
  const repeated = held.filter((one) => distinct.get(keyOf(one)) !== one)
  return [
    ...matched,
    ...unknown.map((one) => originOf(one) ?? one),
    ...repeated.flatMap((one) => originOf(one) ?? []),
  ]
}

function keyOf({ form, position }: Effect): string {
  return `${position} ${form}`
}

function effectsOf(kind: SentinelRuleKind, rules: RuleList, blur: Blur): readonly Effect[] {
  if (kind === 'system') return [{ form: lowestLimits(rules).join(' '), position: 0 }]
  const hasCaller = kind === 'flow' || kind === 'authority'
  return rules.map((rule) => {
    const { limitApp: caller, paramIdx } = rule
    const limitApp = hasCaller && typeof caller === 'string' && caller.trim() ? caller : undefined
    const fields = { ...rule, limitApp, id: null, paramIdx: null }
    const form = JSON.stringify(valuesOf(SENTINEL_RULE_FIELDS[kind], fields, blur))
    return { form, position: typeof paramIdx === 'number' ? paramIdx : 0 }
  })
}

function lowestLimits(rules: RuleList): readonly number[] {
  const limits = Object.entries(SENTINEL_RULE_FIELDS.system).filter(([, of]) => of.default === -1)
  return limits.map(([name]) =>
    rules.reduce((lowest, { [name]: value }) => {
      const limit = typeof value === 'number' || typeof value === 'string' ? Number(value) : -1
      return limit >= 0 ? Math.min(lowest, limit) : lowest
    }, Infinity),
  )
}

/** The values of the fields that have an effect, in the order of the table. */
function valuesOf(fields: SentinelFields, rule: unknown, blur: Blur): readonly unknown[] {
  if (!isObject(rule)) return []
  return Object.entries(fields).map(([name, field]) => {
    const value = appliesTo(field, rule, fields) ? (rule[name] ?? field.default) : undefined
    const { type, isSet = false, fields: inner = {} } = field
    if (type === 'object') return valuesOf(inner, value, blur)
    if (type === 'list') {
      const items = Array.isArray(value) ? value.map((one) => valuesOf(inner, one, blur)) : []
      return isSet ? [...new Set(items.map((item) => JSON.stringify(item)))].sort() : items
    }
    if (typeof value === 'string') return blur(value)
    return typeof value === 'number' ? String(value) : typeof value === 'object' ? null : value
  })
}
