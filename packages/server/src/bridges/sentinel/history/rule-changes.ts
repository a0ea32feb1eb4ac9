/**
 * The changes of an application's rules, as marks on the time axis of its charts.
 *
 * @module
 */

import { SENTINEL_RULE_KINDS, type SentinelHistory } from '@rollcall/protocol'
import { compareText, Slices, type Clock } from '@rollcall/runtime'
import { loggedName } from '@rollcall/sentinel'
import {
  SENTINEL_RULE_LIMITS,
  type RulesVersion,
  type SentinelRuleSets,
} from '../../../catalog/index.ts'

type Change = SentinelHistory['changes'][number]
type Rules = NonNullable<RulesVersion['rules']>

/** Returns the changes from `fromMs` on, oldest first. */
export async function changesOf(
  sets: Pick<SentinelRuleSets, 'versions'>,
  { app, fromMs }: { readonly app: string; readonly fromMs: number },
  clock: Clock,
): Promise<Change[]> {
  const slices = new Slices(clock)
  const changes: Change[] = []
  for (const kind of SENTINEL_RULE_KINDS) {
    const versions = sets.versions({ app, kind })
    let next = versions.next()
    for (let count = 1; !next.done && (next.value.atMs ?? fromMs) >= fromMs; count++) {
      if (slices.isBegun) await slices.pause()
      const { atMs: at, revision, principal, rules = [] } = next.value
      next = versions.next()
      if (at === undefined) continue
      // If the history is full, the predecessor of its oldest version may have been dropped.
      const isKnown = count <= SENTINEL_RULE_LIMITS.versions
      const resources = isKnown ? differing(next.done ? [] : (next.value.rules ?? []), rules) : []
      changes.push({ at, kind, revision, ...(principal !== undefined && { principal }), resources })
    }
  }
  return changes.sort((a, b) => a.at - b.at || a.revision - b.revision)
}

/**
 * Returns the resources whose rules differ. Returns an empty list if a differing rule does not name
 * a single resource.
 */
function differing(before: Rules, after: Rules): string[] {
  const old = byText(before)
  const now = byText(after)
  const names = new Set<string>()
  for (const [text, rule] of [...old, ...now]) {
    if (old.has(text) && now.has(text)) continue
    const name = rule['resource'] ?? rule['apiName']
    if (typeof name !== 'string' || rule['regex'] === true) return []
    names.add(loggedName(name))
  }
  return [...names].sort()
}

function byText(rules: Rules): Map<string, Rules[number]> {
  const fieldsOf = (rule: Rules[number]): unknown[] =>
    Object.entries(rule).sort(([a], [b]) => compareText(a, b))
  return new Map(rules.map((rule) => [JSON.stringify(fieldsOf(rule)), rule]))
}
