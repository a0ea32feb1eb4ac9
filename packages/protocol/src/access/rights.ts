/**
 * Decides what a list of policies allows. The rule with the longest prefix applies. If several
 * rules have equally long prefixes, `none` wins, and otherwise the highest level. If no rule
 * matches, access is denied.
 *
 * Clients can also find a service under other spellings of its name. So a write to a service must
 * pass two checks: with the name as it is spelled, and with `foldName` applied to the name, the env
 * and all rules.
 *
 * @module
 */

import { foldName } from '../escaped-names.ts'

export const AREAS = [
  'services',
  'keys',
  'namespaces',
  'coordination',
  'sentinel',
  'metrics',
  'operator',
] as const

export type Area = (typeof AREAS)[number]

/** Each level includes the ones before it. */
export const LEVELS = ['none', 'read', 'write'] as const

export type Level = (typeof LEVELS)[number]

export interface AccessRule {
  /** The name of the policy that has this rule. */
  readonly policy: string
  readonly area: Area
  readonly prefix: string
  /** Only for services. Without it, the rule applies to every env. */
  readonly env?: string
  readonly may: Level
}

/** A right that a call needs. */
export interface Need {
  readonly area: Area
  readonly may: Exclude<Level, 'none'>
  readonly name: string
  /**
   * Only for services. If `below` is set and `env` is absent, `all` covers every env, and `some`
   * needs any one env.
   */
  readonly env?: string | undefined
  /** Makes `name` a prefix. The right is needed for `all` names that start with it, or for `some`. */
  readonly below?: 'all' | 'some' | undefined
}

export interface Decision {
  readonly isAllowed: boolean
  /** Undefined if no rule matches. */
  readonly rule: AccessRule | undefined
}

/** An index of a policy. `spellings` has the rules of `services` under their folded prefixes. */
type Part = Area | 'spellings'

/** The rules of one part of a policy. */
interface Index {
  readonly byPrefix: Map<string, AccessRule[]>
  /** The distinct lengths of the prefixes, longest first. */
  readonly lengths: number[]
  readonly envs: Set<string>
}

/** A named list of rules. Principals share it, so it is indexed only once. */
export class Policy {
  readonly rules: readonly AccessRule[]
  readonly #indexes = new Map<Part, Index>()

  constructor(rules: readonly AccessRule[]) {
    this.rules = rules
    for (const rule of rules) {
      this.#add(rule.area, keyOf(rule.area, rule.prefix), rule)
      if (rule.area === 'services') this.#add('spellings', foldName(rule.prefix), rule)
    }
    for (const { lengths } of this.#indexes.values()) lengths.sort((a, b) => b - a)
  }

  /** Returns the rule that decides for a key of `keyOf`, among those of this policy and `best`. */
  match(part: Part, { key, env }: Place, best?: AccessRule): AccessRule | undefined {
    const index = this.#indexes.get(part)
    if (!index) return best
    for (const length of index.lengths) {
      const rules = length <= key.length && index.byPrefix.get(key.slice(0, length))
      if (!rules) continue
      let found: AccessRule | undefined
      for (const rule of rules) if (isInEnv(rule, env, part)) found = stronger(found, rule)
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

  #add(part: Part, key: string, rule: AccessRule): void {
    const index: Index = this.#indexes.get(part) ?? {
      byPrefix: new Map(),
      lengths: [],
      envs: new Set(),
    }
    this.#indexes.set(part, index)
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
  /**
   * The rights of the caller's other principals. One principal's rule never restricts another
   * principal.
   */
  readonly others: readonly Rights[]
  readonly #policies: readonly Policy[]

  constructor(policies: readonly Policy[], others: readonly Rights[] = []) {
    this.#policies = policies
    this.others = others
    this.isAll = AREAS.every((area) => this.allows({ area, may: 'write', name: '', below: 'all' }))
    this.isNone =
      others.every(({ isNone }) => isNone) &&
      policies.every(({ rules }) => rules.every(({ may }) => may === 'none'))
  }

  get rules(): readonly AccessRule[] {
    return [...this.#policies, ...this.others].flatMap(({ rules }) => rules)
  }

  allows(need: Need): boolean {
    return grants(this.#ruleFor(need), need)
  }

  decide(need: Need): Decision {
    const rule = this.#ruleFor(need)
    return { isAllowed: grants(rule, need), rule }
  }

  #ruleFor(need: Need): AccessRule | undefined {
    let best = this.#ownRuleFor(need)
    for (const other of this.others) {
      const rule = other.#ruleFor(need)
      if (!rule || (grants(best, need) && !grants(rule, need))) continue
      best = grants(rule, need) === grants(best, need) ? stronger(best, rule) : rule
    }
    return best
  }

  #ownRuleFor(need: Need): AccessRule | undefined {
    const { area, name, env, below } = need
    const key = keyOf(area, name)
    const own = this.#match(area, { key, env })
    if (below === undefined) {
      if (area !== 'services' || need.may !== 'write' || !grants(own, need)) return own
      const folded = this.#match('spellings', { key: foldName(name), env })
      return grants(folded, need) ? own : folded
    }
    // For `all`, one denied place settles the result. For `some`, one allowed place does.
    const decides = (rule: AccessRule | undefined) => grants(rule, need) === (below === 'some')
    if (decides(own)) return own
    for (const place of this.#placesBelow(area, { key, env })) {
      const rule = this.#match(area, place)
      if (decides(rule)) return rule
    }
    return own
  }

  #match(part: Part, place: Place): AccessRule | undefined {
    let best: AccessRule | undefined
    for (const policy of this.#policies) best = policy.match(part, place, best)
    return best
  }

  /**
   * Yields the places to test for a prefix. Every name below it has the same rule as one of them.
   */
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

/**
 * Returns the key under which a name is matched. A namespace gets a trailing slash, so that a
 * prefix matches only whole segments. It is also normalized, because the catalog finds a namespace
 * in every Unicode normal form.
 */
function keyOf(area: Area, name: string): string {
  return area === 'namespaces' && name !== '' ? `${name.normalize()}/` : name
}

function isInEnv({ env: own }: AccessRule, env: string | undefined, part: Part): boolean {
  if (own === undefined || own === env) return true
  return part === 'spellings' && env !== undefined && foldName(own) === foldName(env)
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

/** Returns the rights of a caller, from the rules that `whoami` lists. */
export function rightsOf(rules: readonly (AccessRule & { readonly principal?: string })[]): Rights {
  const each = [...new Set(rules.map(({ principal }) => principal))].map(
    (name) => new Rights([new Policy(rules.filter(({ principal }) => principal === name))]),
  )
  return new Rights([], each)
}
