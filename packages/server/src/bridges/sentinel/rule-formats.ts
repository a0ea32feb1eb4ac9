/**
 * The commands that set and get rules, and the comparison of their results. A client does not return
 * rules as it got them: it adds defaults, changes the order, drops duplicates and rules that it
 * cannot use, and splits system rules. Pure.
 *
 * @module
 */

import {
  isObject,
  appliesTo,
  SENTINEL_RULE_FIELDS,
  type SentinelFields,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import type { Command } from './command-port.ts'

export type RuleList = readonly SentinelRule[]

export const GARBLES =
  'it garbles names outside ASCII; start it with -Dfile.encoding=UTF-8, and for spring-mvc also with -Dserver.servlet.encoding.force=true'

/** What a client writes for characters that its JVM or servlet container cannot encode. */
const GARBLED = /[^\0->@-~]+/g
const SHOWN_MAX = 60
/** Rules have four levels. Thousands would overflow the stack of `JSON.stringify`. */
const DEPTH_MAX = 16

export function getCommand(kind: SentinelRuleKind, maxBytes: number): Command {
  if (kind === 'param') return { name: 'getParamFlowRules', maxBytes }
  return { name: 'getRules', params: { type: kind }, maxBytes }
}

/**
 * The client decodes `data` twice, the first time in a character set of its choice. Escapes of JSON
 * pass both. `type` is in the form too: a client that finds only `type` removes all its rules.
 */
export function setCommand(kind: SentinelRuleKind, rules: RuleList): Command {
  const data = JSON.stringify(rules).replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\+/g, (part) =>
    part === '+' ? '' : part.replaceAll(/[^ -~]|[%+]/g, escaped),
  )
  const set = { method: 'POST', maxBytes: 65_536 } as const
  if (kind === 'param') return { ...set, name: 'setParamFlowRules', params: { data } }
  return { ...set, name: 'setRules', params: { type: kind, data } }
}

/** Before 1.7.1, `simple-http` reads only the first part of a long form; before 1.6, none. */
export function mayNeedGet(version: string): boolean {
  return /^(?:0\.|1\.[0-6]\.|1\.7\.0)/.test(version)
}

/** "partial success" means that the rules apply, and that the client could not save them. */
export function isAccepted(text: string): boolean {
  return /^(?:partial )?success/.test(text)
}

/** Returns undefined unless the text is a list of objects. */
export function rulesIn(text: string): RuleList | undefined {
  try {
    // A long of Java has more digits than a number.
    const parsed: unknown = JSON.parse(
      text.replaceAll(/("(?:flowId|id)":)(\d{16,19})\b/g, '$1"$2"'),
    )
    const isList = Array.isArray(parsed) && parsed.every(isObject)
    return isList && isShallow(parsed, DEPTH_MAX) ? parsed : undefined
  } catch {
    return undefined
  }
}

/** Whether a client has replaced characters that it could not encode. */
export function isGarbled(text: string): boolean {
  return /\uFFFD|\?\?/.test(text)
}

/** Returns how the rules of a machine differ from the stored ones; undefined if they act the same. */
export function differenceOf(
  kind: SentinelRuleKind,
  stored: RuleList,
  held: RuleList,
): string | undefined {
  const wanted = formsOf(kind, stored)
  const found = formsOf(kind, held)
  const isLossy = found.every((form) => !/[^\0-\u00FF\uFFFD]/.test(form))
  const blur = (form: string): string => (isLossy ? form.replaceAll(GARBLED, '?') : form)
  const has = new Set(found.map(blur))
  const at = wanted.findIndex((form) => !has.has(blur(form)))
  if (at === -1) {
    return has.size > new Set(wanted.map(blur)).size ? `has additional ${kind} rules` : undefined
  }
  if (kind === 'system') return 'has other system rules'
  const resource = JSON.stringify(String(stored[at]?.['resource']).slice(0, SHOWN_MAX))
  return `lacks ${kind} rule ${at + 1} (${resource}), or a field of it`
}

function formsOf(kind: SentinelRuleKind, rules: RuleList): readonly string[] {
  if (kind === 'system') return [JSON.stringify(lowestLimits(rules))]
  const hasCaller = kind === 'flow' || kind === 'authority'
  return rules.map((rule) => {
    const caller = rule['limitApp']
    const limitApp = hasCaller && typeof caller === 'string' && caller.trim() ? caller : undefined
    return JSON.stringify(valuesOf(SENTINEL_RULE_FIELDS[kind], { ...rule, limitApp, id: null }))
  })
}

/** A client keeps the lowest value of each limit. */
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
function valuesOf(fields: SentinelFields, rule: unknown): readonly unknown[] {
  if (!isObject(rule)) return []
  return Object.entries(fields).map(([name, field]) => {
    const value = appliesTo(field, rule, fields) ? (rule[name] ?? field.default) : undefined
    const { type, fields: inner = {} } = field
    if (type === 'object') return valuesOf(inner, value)
    if (type === 'list') return Array.isArray(value) ? value.map((one) => valuesOf(inner, one)) : []
    return typeof value === 'number' ? String(value) : typeof value === 'object' ? null : value
  })
}

function isShallow(value: unknown, depthMax: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  return depthMax > 0 && Object.values(value).every((inner) => isShallow(inner, depthMax - 1))
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
