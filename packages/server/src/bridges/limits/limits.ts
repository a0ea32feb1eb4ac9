/**
 * The limits of all principals, and their use as this node sees it.
 * `docs/adr/0045-limits-of-a-principal.md` has the reasons.
 *
 * @module
 */

import { LIMIT_NAMES, SHARE_NAMES, type LimitUse } from '@rollcall/protocol'
import { pause, type Clock } from '@rollcall/runtime'
import { GROUP_LIMITS, type Catalog } from '../../catalog/index.ts'
import { InstanceCounts, type InstancePlane } from '../../instances/index.ts'
import { principalsOf, type AccessList, type Caller } from '../../security/index.ts'
import { Account, type Growth, type UseName } from './account.ts'
import {
  STOCK_AREAS,
  sharedLimitsOf,
  shareOf,
  type NodeLimits,
  type SharedLimit,
} from './shared-limits.ts'
import { Stock, type CensusSource } from './stock.ts'

export interface LimitsOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'keySizes' | 'usage' | 'groups'>
  readonly ofNode: NodeLimits
  readonly access:
    | { readonly current: AccessList; onChange(listener: (next: AccessList) => void): void }
    | undefined
  readonly clock: Clock
}

/** The limits of one caller. */
export interface OwnLimits {
  use(): LimitUse[]
  shares(): LimitUse[]
  /** Counts watchers until the returned function is called, once. Throws `too_many_watchers`. */
  watch(count: number): () => void
  /** Resolves when the answer to a request that exceeded a limit may be sent. */
  delayRefusal(): Promise<void>
}

type StockName = keyof typeof STOCK_AREAS
type Ceiling = { readonly max: number; readonly isShare?: true }

const STOCK_NAMES = Object.keys(STOCK_AREAS) as readonly StockName[]
const RETRY_AFTER_MS: Readonly<Partial<Record<UseName, number>>> = {
  watchers: 5_000,
  searches: 1_000,
}

export class Limits {
  readonly instances: InstanceCounts
  readonly #options: LimitsOptions
  readonly #shared: Readonly<Partial<Record<UseName, SharedLimit>>>
  readonly #stocks = new Map<UseName, Stock>()
  #accounts = new Map<string, Account>()
  /**
   * The open watchers of each principal. It includes principals without limits, because a reload
   * may set a limit while their watches are open.
   */
  readonly #watchers = new Map<string, number>()
  #allWatchers = 0

  constructor(options: LimitsOptions) {
    const { instances, catalog, access, clock } = options
    this.#options = options
    this.instances = new InstanceCounts(instances.core)
    this.#shared = sharedLimitsOf(options.ofNode)
    for (const name of STOCK_NAMES) {
      this.#stocks.set(name, new Stock(STOCK_AREAS[name], this.#sourceOf(name), clock))
    }
    if (!access) return
    this.#follow(access.current)
    access.onChange((next) => {
      this.#follow(next)
    })
    catalog.keySizes.onReplace(() => {
      for (const [name, stock] of this.#stocks) if (name !== 'instances') stock.recount()
    })
  }

  get accounts(): Iterable<Account> {
    return this.#accounts.values()
  }

  /**
   * Returns how many shards a group may gain within the shares of the principals that may write it. A
   * group of instances or machines grows without a call, so the coordinator asks before each plan.
   */
  shardsLeft(name: string): number {
    const { shards, totalShards } = GROUP_LIMITS
    const total = this.#total('shards')
    if (total + shards <= shareOf(totalShards, 0)) return Infinity
    let left = Infinity
    for (const account of this.accounts) {
      if (!account.rights.allows({ area: 'coordination', may: 'write', name })) continue
      const used = this.#used(account, 'shards')
      left = Math.min(left, shareOf(totalShards, total - used) - used)
    }
    return left
  }

  /**
   * Returns how many bytes the principals that may write a group can spare for checkpoints of absent
   * shards; negative if they use too much. The last fifth of their limit is for shards that exist.
   */
  spareCoordinationBytes(name: string): number {
    let spare = Infinity
    for (const account of this.accounts) {
      if (!account.rights.allows({ area: 'coordination', may: 'write', name })) continue
      const used = this.#used(account, 'coordinationBytes')
      const { max = Infinity } = this.#ceiling(account, 'coordinationBytes', used) ?? {}
      spare = Math.min(spare, shareOf(max, 0) - used)
    }
    return spare
  }

  nowMs(): number {
    return this.#options.clock.monotonicMs()
  }

  /** Returns the accounts of the principals of a caller; undefined if none has limits. */
  accountsOf(caller: Caller): readonly Account[] | undefined {
    if (this.#accounts.size === 0) return undefined
    const found = principalsOf(caller).map((name) => this.#accounts.get(name))
    const accounts = found.filter((account) => account !== undefined)
    return accounts.length > 0 ? accounts : undefined
  }

  of(caller: Caller): OwnLimits {
    return {
      use: () => principalsOf(caller).flatMap((name) => this.useOf(name)),
      shares: () => principalsOf(caller).flatMap((name) => this.sharesOf(name)),
      watch: (count) => this.#watch(caller, count),
      delayRefusal: () => this.#delayRefusal(caller),
    }
  }

  /** Returns each limit of a principal with its use. */
  useOf(principal: string): LimitUse[] {
    const account = this.#accounts.get(principal)
    return LIMIT_NAMES.flatMap((limit) => {
      const max = account?.limits[limit]
      if (!account || max === undefined) return []
      const used = this.#isCounted(limit) && { used: this.#used(account, limit) }
      return [{ principal, limit, max, ...used }]
    })
  }

  /**
   * Returns the shares of node-wide limits that a principal uses or has been refused for. A share
   * is omitted if the principal's own limit is lower.
   */
  sharesOf(principal: string): LimitUse[] {
    const account = this.#accounts.get(principal)
    return SHARE_NAMES.flatMap((limit) => {
      if (!account || !this.#isCounted(limit)) return []
      const used =
        limit === 'searches' ? (account.reserved.searches ?? 0) : this.#used(account, limit)
      const ceiling =
        used > 0 || limit in account.refusals ? this.#ceiling(account, limit, used) : undefined
      return ceiling?.isShare ? [{ principal, limit, max: ceiling.max, used }] : []
    })
  }

  /** Refuses a call if `growth` would take a principal over its limit or over its share. */
  checkRoom(account: Account, what: UseName, growth: number): void {
    if (growth <= 0) return
    const used = this.#used(account, what)
    const actual = used + (account.reserved[what as keyof Growth] ?? 0) + growth
    // On a full node the share does not apply, so that the caller gets the error about the node's limit.
    const ceiling = this.#isFull(what)
      ? ownLimit(account, what)
      : this.#ceiling(account, what, used)
    if (!ceiling || actual <= ceiling.max) return
    const { max: limit, isShare } = ceiling
    const retryAfterMs = RETRY_AFTER_MS[what]
    const more = retryAfterMs ? { retryAfterMs } : { actual }
    account.refuse({ what, limit, ...(isShare && { isShare }), ...more }, this.nowMs())
  }

  #watch(caller: Caller, count: number): () => void {
    for (const account of this.accountsOf(caller) ?? []) this.checkRoom(account, 'watchers', 1)
    this.#countWatchers(caller, count)
    return () => {
      this.#countWatchers(caller, -count)
    }
  }

  async #delayRefusal(caller: Caller): Promise<void> {
    const nowMs = this.nowMs()
    const accounts = this.accountsOf(caller) ?? []
    const delayMs = Math.max(0, ...accounts.map((one) => one.delayMs(nowMs)))
    if (delayMs > 0) await pause(this.#options.clock, delayMs)
  }

  #countWatchers(caller: Caller, difference: number): void {
    this.#allWatchers += difference
    for (const name of principalsOf(caller)) {
      const count = (this.#watchers.get(name) ?? 0) + difference
      if (count === 0) this.#watchers.delete(name)
      else this.#watchers.set(name, count)
    }
  }

  /** Returns the lower of the limit in the access file and the share. */
  #ceiling(account: Account, what: UseName, used: number): Ceiling | undefined {
    const own = ownLimit(account, what)
    const shared = this.#shared[what]
    if (!shared) return own
    const max = 'each' in shared ? shared.each : shareOf(shared.max, this.#total(what) - used)
    return own && own.max <= max ? own : { max, isShare: true }
  }

  #isFull(what: UseName): boolean {
    const shared = this.#shared[what]
    return shared !== undefined && 'max' in shared && this.#total(what) >= shared.max
  }

  #total(what: UseName): number {
    if (what === 'instances') return this.instances.total
    if (what === 'watchers') return this.#allWatchers
    const isInCatalog = what !== 'keyBytes' && what !== 'writesPerSecond' && what !== 'searches'
    return isInCatalog ? this.#options.catalog.usage.total(what) : 0
  }

  /**
   * Returns a principal's current use. For searches it is 0, because running searches are counted
   * in `account.reserved`.
   */
  #used(account: Account, what: UseName): number {
    const { principal, rights } = account
    if (what === 'watchers') return this.#watchers.get(principal) ?? 0
    if (what === 'writesPerSecond') return account.writesOfLastSecond(this.nowMs())
    if (what === 'sessions' || what === 'leases')
      return this.#options.catalog.usage.ledger(what).of(principal)
    return this.#stocks.get(what)?.of(rights) ?? 0
  }

  #isCounted(what: UseName): boolean {
    if (what === 'keyBytes' && !this.#options.catalog.keySizes.isLoaded) return false
    return this.#stocks.get(what)?.isComplete ?? true
  }

  #sourceOf(name: StockName): CensusSource {
    const { keySizes, usage } = this.#options.catalog
    if (name === 'instances') return this.instances
    if (name === 'keyBytes') return keySizes
    return {
      census: (add) => usage.ledger(name).census(add),
      endCensus: () => {
        usage.ledger(name).endCensus()
      },
    }
  }

  #follow({ principals }: AccessList): void {
    const known = this.#accounts
    this.#accounts = new Map()
    for (const { name, rights, limits } of principals.values()) {
      if (!limits) continue
      const account = known.get(name) ?? new Account(name, rights)
      account.update(rights, limits)
      this.#accounts.set(name, account)
    }
    for (const [what, stock] of this.#stocks) {
      const limited = [...this.accounts].filter(
        ({ limits }) => what in limits || what in this.#shared,
      )
      stock.follow(limited.map(({ rights }) => rights))
    }
  }
}

function ownLimit({ limits }: Account, what: UseName): Ceiling | undefined {
  const max = (limits as Partial<Record<UseName, number>>)[what]
  return max === undefined ? undefined : { max }
}
