/**
 * The one place that decides whether a call fits into the limits of its principals, and into the memory.
 *
 * @module
 */

import type { Account, Growth, GrowthKind, ReserveClaim } from '../bridges/index.ts'
import { RECORD_BYTES } from '../catalog/index.ts'
import type { Caller, Need } from '../security/index.ts'
import { FREE, REMOVAL, type Cost } from './costs.ts'
import type { Planes } from './planes.ts'

export interface Charge {
  readonly caller: Caller
  readonly accounts: readonly Account[]
  readonly cost: Cost
  readonly growth: GrowthKind | undefined
  /** Describes the call's claim on a memory reserve. It is called only if the node is full. */
  readonly claimOf: () => ReserveClaim | undefined
  /** The rights that the call needs. */
  readonly needs: readonly Need[]
}

/** What a call adds for one principal. */
interface Share {
  readonly account: Account
  /** The limits in which the call needs room, and how much. */
  readonly growth: readonly (readonly [keyof Growth, number])[]
}

/**
 * The limit that counts the bytes of each of these areas. Each write there needs room for one
 * record, because its real size is known only after the commit.
 */
const BYTES_OF: Readonly<Partial<Record<Need['area'], keyof Growth>>> = {
  coordination: 'coordinationBytes',
  namespaces: 'resourceBytes',
}

/**
 * How far each request has got. A request has its own `Caller` object, and may make several calls.
 * Once it has written, the rate limit does not stop it halfway. Once it has removed something, no
 * limit stops it.
 */
const begun = new WeakMap<Caller, 'writing' | 'removing'>()

/** Makes the call if it fits the limits. Its growth stays reserved until the plane counts it. */
export function charged(planes: Planes, charge: Charge, run: () => unknown): unknown {
  const { caller, cost } = charge
  if (cost === FREE) return run()
  if (cost === REMOVAL) begun.set(caller, 'removing')
  if (begun.get(caller) === 'removing') return run()
  const finish = charge.growth && planes.memory.check(charge.growth, charge.claimOf)
  if (!finish) return withinLimits(planes, charge, run)
  let result: unknown
  try {
    result = withinLimits(planes, charge, run)
    return result
  } finally {
    if (result instanceof Promise) result.then(finish, finish)
    else finish()
  }
}

function withinLimits({ limits }: Planes, charge: Charge, run: () => unknown): unknown {
  const { caller, cost } = charge
  const stage = begun.get(caller)
  const shares = sharesOf(charge)
  const nowMs = limits.nowMs()
  for (const { account, growth } of shares) {
    for (const [what, amount] of growth) limits.checkRoom(account, what, amount)
    if (!stage && !cost.isUnrated) account.checkRate(nowMs)
  }
  if (!cost.isUnrated) begun.set(caller, 'writing')
  for (const { account } of shares) account.noteWrites(cost.writes, nowMs)
  const result = run()
  if (result instanceof Promise) {
    const release = (): void => {
      reserve(shares, -1)
    }
    reserve(shares, 1)
    result.then(release, release)
  }
  return result
}

/**
 * Splits the cost of a call by principal. If a caller has several principals, those that may write
 * one of the call's names are charged.
 */
function sharesOf({ caller, accounts, cost, needs }: Charge): Share[] {
  const isOnly = (caller.principals?.length ?? 1) === 1
  const written = needs.filter(({ may }) => may === 'write')
  return accounts.flatMap((account) => {
    const owns = (need: Need): boolean => isOnly || account.rights.allows(need)
    if (written.length > 0 && !written.some(owns)) return []
    const growths = (cost.keyBytes ?? []).map((branch) => {
      let sum = 0
      for (const [name, bytes] of branch)
        if (owns({ area: 'keys', may: 'write', name })) sum += bytes
      return sum
    })
    const all: Growth = { instances: cost.instances ?? 0, keyBytes: Math.max(0, ...growths) }
    const bytes = written[0] && BYTES_OF[written[0].area]
    if (bytes) all[bytes] = cost.writes * RECORD_BYTES
    const growth = Object.entries(Object.assign(all, cost.adds)) as [keyof Growth, number][]
    return [{ account, growth: growth.filter(([, amount]) => amount > 0) }]
  })
}

function reserve(shares: readonly Share[], sign: 1 | -1): void {
  for (const { account, growth } of shares) {
    const { reserved } = account
    for (const [what, amount] of growth) reserved[what] = (reserved[what] ?? 0) + sign * amount
  }
}
