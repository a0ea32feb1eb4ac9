/**
 * The one place that decides whether a caller may make a call.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Account } from '../bridges/index.ts'
import { describeNeed, type Caller, type Need } from '../security/index.ts'
import { charged } from './charge.ts'
import { growthOf } from './growth.ts'
import type { Planes } from './planes.ts'
import type { Rule, Scope, Touched } from './rules.ts'

export interface Attempt {
  readonly caller: Caller
  /** The path of its row in the table, such as `catalog.kv.put`. */
  readonly operation: string
}

export interface Call extends Attempt {
  readonly planes: Planes
  readonly rule: Rule<readonly unknown[]>
  readonly method: (...args: readonly unknown[]) => unknown
  /** Of the principals whose limits the call may concern. Undefined if no limit applies. */
  readonly accounts: readonly Account[] | undefined
}

/** Makes the call if the caller has every right that it needs, and room for it in its limits. */
export function decide(call: Call, args: readonly unknown[]): unknown {
  const { planes, caller, rule, accounts } = call
  const touched = rule.touches(...args)
  if (isList(touched)) for (const one of touched) demand(call, needOf(rule, one))
  else demand(call, needOf(rule, touched))
  if (!accounts || !rule.costs) return make(call, args)
  const needs = (isList(touched) ? touched : [touched]).map((one) => needOf(rule, one))
  const cost = rule.costs(planes, ...args)
  const growth = growthOf(call, cost, args)
  return charged(planes, { caller, accounts, cost, growth, needs }, () => make(call, args))
}

function make(call: Call, args: readonly unknown[]): unknown {
  const { caller, rule, method } = call
  return rule.limited && !caller.rights.isAll
    ? rule.limited(scopeOf(call), ...args)
    : method(...args)
}

export function demand({ caller }: Attempt, need: Need): void {
  if (!caller.rights.allows(need)) throw refusalOf(caller, need)
}

function scopeOf(call: Call): Scope {
  const { planes, caller, rule } = call
  return {
    planes,
    caller,
    may: (touched) => caller.rights.allows(needOf(rule, touched)),
    demand: (touched) => {
      demand(call, needOf(rule, touched))
    },
  }
}

function needOf({ area, may }: Call['rule'], touched: Touched): Need {
  if (typeof touched === 'string')
    return { area, may, name: touched, env: undefined, below: undefined }
  const { name, env, below } = touched
  return { area: touched.area ?? area, may: touched.may ?? may, name, env, below }
}

function isList(touched: Touched | readonly Touched[]): touched is readonly Touched[] {
  return Array.isArray(touched)
}

function refusalOf({ principal, by, rights }: Caller, need: Need): RegistryError {
  const { area, may, name, env, below } = need
  const details = {
    principal,
    area,
    may,
    name,
    ...(env !== undefined && { env }),
    ...(below && { below }),
  }
  const refused = `The principal "${principal}" may not ${describeNeed(need)}`
  if (by === 'nothing') {
    const message = `${refused}; send the header "Authorization: Bearer <token>".`
    return new RegistryError('unauthenticated', message, { details })
  }
  const prefix = rights.decide(need).rule?.prefix ?? ''
  // A further rule would not help, since it would have the same folded prefix.
  const isOtherSpelling = area === 'services' && below === undefined && !name.startsWith(prefix)
  const advice = isOtherSpelling
    ? `the rule for "${prefix}" also holds for this spelling, so give the service another name`
    : `ask an operator for a rule with "area: ${area}" and "may: ${may}" in the access file`
  return new RegistryError('forbidden', `${refused}; ${advice}.`, { details })
}
