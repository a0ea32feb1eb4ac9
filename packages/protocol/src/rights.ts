/**
 * Decides what a list of policies allows. The rule with the longest prefix decides. Among equally
 * long ones `none` wins, and otherwise the highest level. What no rule names is refused.
 *
 * @module
 */

import { AREAS, LEVELS, type AccessRule, type Area, type Level } from './access.ts'

/** A right that a call needs. */
export interface Need {
  readonly area: Area
  readonly may: Exclude<Level, 'none'>
  readonly name: string
  /** Only for services. With `below`, its absence means all envs, or any. */
  readonly env?: string | undefined
  /** Makes `name` a prefix. The right is needed for `all` names that start with it, or for `some`. */
  readonly below?: 'all' | 'some' | undefined
}

export interface Decision {
  readonly isAllowed: boolean
  /** Undefined if no rule matches. */
  readonly rule: AccessRule | undefined
}

/** The rules of one area of a policy. */
interface Index {
  readonly byPrefix: Map<string, AccessRule[]>
  /** Of the prefixes, the longest first. */
  readonly lengths: number[]
  readonly envs: Set<string>
}

/** A named list of rules. Principals share it, so it is indexed only once. */
export class Policy {
  readonly rules: readonly AccessRule[]
  readonly #indexes = new Map<Area, Index>()

  constructor(rules: readonly AccessRule[]) {
    this.rules = rules
    for (const rule of rules) this.#add(rule)
    for (const { lengths } of this.#indexes.values()) lengths.sort((a, b) => b - a)
  }

  /** Returns the rule that decides for a key of `keyOf`, among those of this policy and `best`. */
  match(area: Area, { key, env }: Place, best?: AccessRule): AccessRule | undefined {
    const index = this.#indexes.get(area)
    if (!index) return best
    for (const length of index.lengths) {
      const rules = length <= key.length && index.byPrefix.get(key.slice(0, length))
      if (!rules) continue
      let found: AccessRule | undefined
      for (const rule of rules) if ((rule.env ?? env) === env) found = stronger(found, rule)
      if (found) return stronger(best, found)
    }
    return best
  }

  prefixes(area: Area): Iterable<string> {
    return this.#indexes.get(area)?.byPrefix.keys() ?? []
  }

  envs(area: Area): Iterable<string> {
    return this.#indexes.get(area)?.envs ?? []
  }

  #add(rule: AccessRule): void {
    const key = keyOf(rule.area, rule.prefix)
    const index: Index = this.#indexes.get(rule.area) ?? {
      byPrefix: new Map(),
      lengths: [],
      envs: new Set(),
    }
    this.#indexes.set(rule.area, index)
    index.byPrefix.set(key, [...(index.byPrefix.get(key) ?? []), rule])
    if (!index.lengths.includes(key.length)) index.lengths.push(key.length)
    if (rule.env !== undefined) index.envs.add(rule.env)
  }
}

interface Place {
  readonly key: string
  /** Undefined stands for the envs that no rule names. */
  readonly env: string | undefined
}

export class Rights {
  /** Whether every call is allowed, so that none needs a decision. */
  readonly isAll: boolean
  readonly isNone: boolean
  readonly #policies: readonly Policy[]

  constructor(policies: readonly Policy[]) {
    this.#policies = policies
    this.isAll = AREAS.every((area) => this.allows({ area, may: 'write', name: '', below: 'all' }))
    this.isNone = policies.every(({ rules }) => rules.every(({ may }) => may === 'none'))
  }

  get rules(): readonly AccessRule[] {
    return this.#policies.flatMap(({ rules }) => rules)
  }

  allows(need: Need): boolean {
    return grants(this.#ruleFor(need), need)
  }

  decide(need: Need): Decision {
    const rule = this.#ruleFor(need)
    return { isAllowed: grants(rule, need), rule }
  }

  #ruleFor(need: Need): AccessRule | undefined {
    const { area, name, env, below } = need
    const key = keyOf(area, name)
    const own = this.#match(area, { key, env })
    if (below === undefined) return own
    // One place that refuses decides for `all`, and one that allows decides for `some`.
    const decides = (rule: AccessRule | undefined) => grants(rule, need) === (below === 'some')
    if (decides(own)) return own
    for (const place of this.#placesBelow(area, { key, env })) {
      const rule = this.#match(area, place)
      if (decides(rule)) return rule
    }
    return own
  }

  #match(area: Area, place: Place): AccessRule | undefined {
    let best: AccessRule | undefined
    for (const policy of this.#policies) best = policy.match(area, place, best)
    return best
  }

  /** Every name below a prefix has the same rule as one of these places. */
  *#placesBelow(area: Area, place: Place): Iterable<Place> {
    const named = this.#policies.flatMap((policy) => [...policy.envs(area)])
    const envs = place.env === undefined ? new Set([undefined, ...named]) : [place.env]
    for (const env of envs) {
      yield { key: place.key, env }
      for (const policy of this.#policies) {
        for (const key of policy.prefixes(area)) if (key.startsWith(place.key)) yield { key, env }
      }
    }
  }
}

/** A slash at the end makes the prefix of a namespace end at a whole segment. */
function keyOf(area: Area, name: string): string {
  return area === 'namespaces' && name !== '' ? `${name}/` : name
}

function stronger(one: AccessRule | undefined, other: AccessRule): AccessRule {
  if (!one) return other
  const longer = other.prefix.length - one.prefix.length
  if (longer !== 0) return longer > 0 ? other : one
  if (one.may === 'none' || other.may === 'none') return one.may === 'none' ? one : other
  return LEVELS.indexOf(other.may) > LEVELS.indexOf(one.may) ? other : one
}

function grants(rule: AccessRule | undefined, { may }: Need): boolean {
  return rule !== undefined && (rule.may === 'write' || rule.may === may)
}
