/**
 * The limits of all principals, and their use as this node sees it.
 * `docs/adr/0045-limits-of-a-principal.md` has the reasons.
 *
 * @module
 */

import { LIMIT_NAMES, type LimitName, type LimitUse } from '@rollcall/protocol'
import { pause, type Clock } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import { InstanceCounts, type InstancePlane } from '../../instances/index.ts'
import { principalsOf, type AccessList, type Caller } from '../../security/index.ts'
import { Account, type SizeName } from './account.ts'
import { Stock } from './stock.ts'

export interface LimitsOptions {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'keySizes'>
  readonly access:
    | { readonly current: AccessList; onChange(listener: (next: AccessList) => void): void }
    | undefined
  readonly clock: Clock
}

/** The limits of one caller. */
export interface OwnLimits {
  use(): LimitUse[]
  /** Counts watchers until the returned function is called, once. Throws `too_many_watchers`. */
  watch(count: number): () => void
  /** Resolves when a request that a limit has refused may get its answer. */
  delayRefusal(): Promise<void>
}

const SIZES: readonly SizeName[] = ['instances', 'keyBytes']
const WATCH_AGAIN_MS = 5_000

export class Limits {
  readonly instances: InstanceCounts
  readonly #options: LimitsOptions
  readonly #stocks: Readonly<Record<SizeName, Stock>>
  #accounts = new Map<string, Account>()
  /** Of all principals, since a reload may set a limit while watches are open. */
  readonly #watchers = new Map<string, number>()

  constructor(options: LimitsOptions) {
    const { instances, catalog, access, clock } = options
    this.#options = options
    this.instances = new InstanceCounts(instances.core)
    this.#stocks = {
      instances: new Stock('services', this.instances, clock),
      keyBytes: new Stock('keys', catalog.keySizes, clock),
    }
    if (!access) return
    this.#follow(access.current)
    access.onChange((next) => {
      this.#follow(next)
    })
    catalog.keySizes.onReplace(() => {
      this.#stocks.keyBytes.recount()
    })
  }

  get accounts(): Iterable<Account> {
    return this.#accounts.values()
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
      const used = this.#used(account, limit)
      return [{ principal, limit, max, ...(used !== undefined && { used }) }]
    })
  }

  /** Throws `limit_exceeded` unless a principal has room for so much more. */
  checkRoom(account: Account, what: SizeName, growth: number): void {
    const limit = account.limits[what]
    if (limit === undefined || growth <= 0) return
    const actual = this.#stocks[what].of(account.rights) + account.reserved[what] + growth
    if (actual > limit) account.refuse({ what, actual }, this.nowMs())
  }

  #watch(caller: Caller, count: number): () => void {
    for (const account of this.accountsOf(caller) ?? []) {
      const { watchers = Number.POSITIVE_INFINITY } = account.limits
      if ((this.#watchers.get(account.principal) ?? 0) >= watchers)
        account.refuse({ what: 'watchers', retryAfterMs: WATCH_AGAIN_MS }, this.nowMs())
    }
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
    for (const name of principalsOf(caller)) {
      const count = (this.#watchers.get(name) ?? 0) + difference
      if (count === 0) this.#watchers.delete(name)
      else this.#watchers.set(name, count)
    }
  }

  #used(account: Account, limit: LimitName): number | undefined {
    if (limit === 'watchers') return this.#watchers.get(account.principal) ?? 0
    if (limit === 'writesPerSecond') return account.writesOfLastSecond(this.nowMs())
    if (limit === 'keyBytes' && !this.#options.catalog.keySizes.isLoaded) return undefined
    const stock = this.#stocks[limit]
    return stock.isComplete ? stock.of(account.rights) : undefined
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
    for (const what of SIZES) {
      const limited = [...this.accounts].filter(({ limits }) => what in limits)
      this.#stocks[what].follow(limited.map(({ rights }) => rights))
    }
  }
}
