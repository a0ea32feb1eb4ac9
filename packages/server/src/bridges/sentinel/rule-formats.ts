/**
 * The commands that set and get rules, and their answers. Pure.
 *
 * @module
 */

import {
  isObject,
  unicodeEscape,
  type SentinelRule,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'
import type { Command } from '@rollcall/sentinel'

export type RuleList = readonly SentinelRule[]

/**
 * The kinds of rules that have their own commands. The other kinds share `getRules` and `setRules`.
 */
const OWN_COMMANDS: Partial<Record<SentinelRuleKind, Record<'get' | 'set', string>>> = {
  param: { get: 'getParamFlowRules', set: 'setParamFlowRules' },
  gateway: { get: 'gateway/getRules', set: 'gateway/updateRules' },
  api: { get: 'gateway/getApiDefinitions', set: 'gateway/updateApiDefinitions' },
}
/**
 * The maximum nesting depth of an answer. Rules have four levels, and thousands of levels would
 * overflow the stack of `JSON.stringify`.
 */
const DEPTH_MAX = 16

export function getCommand(kind: SentinelRuleKind, maxBytes: number): Command {
  const own = OWN_COMMANDS[kind]
  if (own) return { name: own.get, maxBytes }
  return { name: 'getRules', params: { type: kind }, maxBytes }
}

/**
 * Builds the command that sets rules. The client decodes `data` twice, the first time in a
 * character set of its choice. JSON escapes survive both decodings. `type` is also sent in the form
 * body, because a client that finds only `type` removes all its rules.
 */
export function setCommand(kind: SentinelRuleKind, rules: RuleList): Command {
  const data = JSON.stringify(rules).replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\+/g, (part) =>
    part === '+' ? '' : part.replaceAll(/[^ -~]|[%+]/g, unicodeEscape),
  )
  const set = { method: 'POST', maxBytes: 65_536 } as const
  const own = OWN_COMMANDS[kind]
  if (own) return { ...set, name: own.set, params: { data } }
  return { ...set, name: 'setRules', params: { type: kind, data } }
}

/**
 * Whether a client may need its rules sent with GET. Before 1.7.1, `simple-http` reads only the
 * first part of a long form body. Before 1.6, it reads no body.
 */
export function mayNeedGet(version: string): boolean {
  return /^(?:0\.|1\.[0-6]\.|1\.7\.0)/.test(version)
}

/** "partial success" means that the rules apply, and that the client could not save them. */
export function isAccepted(text: string): boolean {
  return /^(?:partial )?success/.test(text)
}

/** Returns undefined unless the text is a list of objects. */
export function rulesIn(text: string): RuleList | undefined {
  return tryOr(undefined, () => {
    // Quote long integers, because a Java `long` has more digits than a JavaScript number can hold.
    const parsed: unknown = JSON.parse(text.replaceAll(/(\w":)(\d{16,19})(?=[,}])/g, '$1"$2"'))
    const isList = Array.isArray(parsed) && parsed.every(isObject)
    return isList && isShallow(parsed, DEPTH_MAX) ? parsed : undefined
  })
}

function isShallow(value: unknown, depthMax: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  return depthMax > 0 && Object.values(value).every((inner) => isShallow(inner, depthMax - 1))
}
