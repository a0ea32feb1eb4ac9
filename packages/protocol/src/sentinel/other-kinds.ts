/**
 * Finds the fields in a rule that belong to another kind of rule. People copy them between the files
 * of their data sources, and Sentinel ignores them. But they are also the only sign of a list that is
 * stored as the wrong kind, so they are dropped only if the kind of the rule is beyond doubt.
 *
 * @module
 */

import { isObject } from '../text/mismatch.ts'
import { SENTINEL_RULE_FIELDS, type SentinelFields } from './fields.ts'
import type { SentinelRule, SentinelRuleKind } from './sentinel.ts'

interface Reduced {
  readonly rule: unknown
  /** The paths of the dropped fields, such as `clusterConfig.strategy`. */
  readonly dropped: readonly string[]
}

/** Returns a rule without the fields of other kinds. A field that no kind has stays in the rule. */
export function withoutOtherKinds(kind: SentinelRuleKind, rule: unknown): Reduced {
  if (!isObject(rule)) return { rule, dropped: [] }
  // The fields of flow rules are the ones that people copy, so they show nothing about the kind.
  if (kind === 'flow') return { rule, dropped: [] }
  const own = SENTINEL_RULE_FIELDS[kind]
  const others = Object.values(SENTINEL_RULE_FIELDS).filter((fields) => fields !== own)
  const showsKind = Object.keys(rule).some(
    (name) => Object.hasOwn(own, name) && !isIn(others, name),
  )
  if (showsKind) return without(rule, own, others)
  // A gateway rule is a flow rule for a route, and its fields have the same meaning.
  return without(rule, own, kind === 'gateway' ? [SENTINEL_RULE_FIELDS.flow] : [])
}

function without(
  given: SentinelRule,
  own: SentinelFields,
  others: readonly SentinelFields[],
): Reduced {
  const dropped: string[] = []
  const kept = Object.entries(given).flatMap(([name, value]): [string, unknown][] => {
    const field = Object.hasOwn(own, name) ? own[name] : undefined
    if (field?.fields && isObject(value)) {
      const inOthers = others.map((fields) => fields[name]?.fields ?? {})
      const inner = without(value, field.fields, inOthers)
      dropped.push(...inner.dropped.map((path) => `${name}.${path}`))
      return [[name, inner.rule]]
    }
    if (field || !isIn(others, name)) return [[name, value]]
    // An id has no effect in any kind, so its loss needs no warning.
    if (value !== null && name !== 'id') dropped.push(name)
    return []
  })
  return { rule: Object.fromEntries(kept), dropped }
}

function isIn(kinds: readonly SentinelFields[], name: string): boolean {
  return kinds.some((fields) => Object.hasOwn(fields, name))
}
