/**
 * The one place that decides whether a caller may make a call.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Account, GrowthKind, ReserveClaim } from '../bridges/index.ts'
import { describeNeed, principalsOf, type Caller, type Need } from '../security/index.ts'
import { charged } from './charge.ts'
import type { Cost } from './costs.ts'
import type { Planes } from './planes.ts'
import type { Row, Scope, RowNeed } from './rows.ts'

export interface Attempt {
  readonly caller: Caller
  /** The path of the operation's row in the table, such as `catalog.kv.put`. */
  readonly operation: string
}

export interface Call extends Attempt {
  readonly planes: Planes
  readonly row: Row<readonly unknown[]>
  readonly method: (...args: readonly unknown[]) => unknown
  /** The accounts of the caller's principals. Undefined if no limit applies. */
  readonly accounts: readonly Account[] | undefined
}

/** Makes the call if the caller has every right that it needs, and room for it in its limits. */
export function decide(call: Call, args: readonly unknown[]): unknown {
  const { planes, caller, row, accounts } = call
  const needed = row.needs(...args)
  if (isList(needed)) for (const one of needed) demand(caller, needOf(row, one))
  else demand(caller, needOf(row, needed))
  if (!accounts || !row.cost) return make(call, args)
  const needs = (isList(needed) ? needed : [needed]).map((one) => needOf(row, one))
  const cost = row.cost(planes, ...args)
  const growth = growthOf(call, cost, args)
  const claimOf = (): ReserveClaim | undefined => reserveClaimOf(call, cost, args)
  return charged(planes, { caller, accounts, cost, growth, claimOf, needs }, () => make(call, args))
}

function make(call: Call, args: readonly unknown[]): unknown {
  const { caller, row, method } = call
  return row.forLimitedRights && !caller.rights.isAll
    ? row.forLimitedRights(scopeOf(call), ...args)
    : method(...args)
}

/** Throws the refusal unless the caller has a right. */
export function demand(caller: Caller, need: Need): void {
  if (!caller.rights.allows(need)) throw refusalOf(caller, need)
}

/**
 * Returns the kind of memory growth that a call causes, or undefined. By default it follows from
 * the call's cost and area, so a full node refuses a new kind of write without further code.
 */
function growthOf(
  { planes, row }: Call,
  cost: Cost,
  args: readonly unknown[],
): GrowthKind | undefined {
  if (!mayGrow(cost)) return undefined
  if (row.growth) return row.growth(planes, ...args)
  if (row.area === 'services' || cost.instances !== undefined) return 'instances'
  return row.area === 'coordination' ? 'leases' : 'data'
}

function reserveClaimOf(
  { planes, caller, row }: Call,
  { adds }: Cost,
  args: readonly unknown[],
): ReserveClaim | undefined {
  const keys = row.smallWrites?.(planes, ...args)
  if (keys) return { kind: 'keys', principal: caller.principal, keys }
  if (adds?.leases ?? adds?.sessions) return { kind: 'holder', principals: principalsOf(caller) }
  return row.area === 'coordination' ? { kind: 'coordination' } : undefined
}

/**
 * Whether a call may use more memory. A write of keys does not if it is no larger than what it
 * replaces.
 */
function mayGrow({ writes, instances = 0, keyBytes }: Cost): boolean {
  if (!keyBytes) return writes > 0 || instances > 0
  return keyBytes.some((branch) => [...branch.values()].reduce((sum, one) => sum + one, 0) > 0)
}

function scopeOf(call: Call): Scope {
  const { planes, caller, row } = call
  return {
    planes,
    caller,
    may: (needed) => caller.rights.allows(needOf(row, needed)),
    demand: (needed) => {
      demand(caller, needOf(row, needed))
    },
  }
}

function needOf({ area, level: may }: Call['row'], needed: RowNeed): Need {
  if (typeof needed === 'string')
    return { area, may, name: needed, env: undefined, below: undefined }
  const { name, env, below } = needed
  return { area: needed.area ?? area, may: needed.may ?? may, name, env, below }
}

function isList(needed: RowNeed | readonly RowNeed[]): needed is readonly RowNeed[] {
  return Array.isArray(needed)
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
  // The refusal may come from the rule for another spelling of the service name. Adding a rule
  // would then not help, because rules are matched by the folded name.
  const isOtherSpelling = area === 'services' && below === undefined && !name.startsWith(prefix)
  const advice = isOtherSpelling
    ? `the rule for "${prefix}" also applies to this spelling, so give the service another name`
    : `ask an operator for a rule with "area: ${area}" and "may: ${may}" in the access file`
  return new RegistryError('forbidden', `${refused}; ${advice}.`, { details })
}
