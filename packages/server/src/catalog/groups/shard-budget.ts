/**
 * The limit on the total number of shards in all groups. The limit only stops growth: a group keeps
 * its current size even if the total exceeds the limit.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { GROUP_LIMITS } from '../limits.ts'
import { fixedCount, type ShardSource } from './group-records.ts'
import type { GroupEntry, GroupTable } from './group-table.ts'

type Table = Pick<GroupTable, 'get' | 'shards'>

export interface ShardShares {
  /**
   * Returns how many more shards fit within the limits of the principals that may write to the
   * group.
   */
  shardsLeft(group: string): number
}

interface Claim {
  readonly name: string
  readonly size: number
}

export class ShardBudget {
  readonly #table: () => Table
  /** Writes of this node that the view may not contain yet. */
  readonly #claims = new Set<Claim>()

  constructor(table: () => Table) {
    this.#table = table
  }

  /**
   * Reserves the shards that a group's new settings need, until the result is disposed. Throws
   * `limit_exceeded`.
   */
  claim(name: string, source: ShardSource): Disposable {
    const group = this.#table().get(name)
    // A new group whose shards are instances or machines needs room for at least one shard.
    const size = fixedCount(source) ?? (group ? (group.published?.admitted ?? 0) : 1)
    const growth = size - (group?.size ?? 0)
    const total = growth > 0 ? this.#total(name) + growth : 0
    if (total > GROUP_LIMITS.totalShards) throw tooManyShards(name, total)
    const claim = { name, size }
    this.#claims.add(claim)
    return { [Symbol.dispose]: () => void this.#claims.delete(claim) }
  }

  /** Returns how many shards a plan of the group may contain. */
  quotaOf(group: GroupEntry, shares: ShardShares): number {
    const isFixed = group.spec && fixedCount(group.spec.source) !== undefined
    if (isFixed || group.published?.admitted === undefined) return Infinity
    const left = Math.min(GROUP_LIMITS.totalShards - this.#total(), shares.shardsLeft(group.name))
    return group.size + Math.max(0, left)
  }

  /** Returns the number that the publication of a plan stores as `admitted`. */
  admittedBy(group: GroupEntry, planned: number, isComplete: boolean): number | undefined {
    const last = group.published?.admitted
    if (last === undefined) return isComplete ? planned : undefined
    // While the total is above the limit, a group that shrank while its instances restart could not
    // grow back.
    const mayShrink = isComplete && this.#table().shards <= GROUP_LIMITS.totalShards
    return mayShrink ? planned : Math.max(planned, last)
  }

  /**
   * Returns the number of shards in the view, plus the shards that writes in flight add to groups
   * other than `except`.
   */
  #total(except?: string): number {
    const table = this.#table()
    const growths = new Map<string, number>()
    for (const { name, size } of this.#claims) {
      const growth = size - (table.get(name)?.size ?? 0)
      if (name !== except && growth > (growths.get(name) ?? 0)) growths.set(name, growth)
    }
    return [...growths.values()].reduce((total, growth) => total + growth, table.shards)
  }
}

function tooManyShards(name: string, actual: number): RegistryError {
  const what = 'shards in all groups'
  const limit = GROUP_LIMITS.totalShards
  const message = `The limit for ${what} is ${limit}, and with "${name}" they would have ${actual}. Use fewer shards, or delete or shrink another group.`
  return new RegistryError('limit_exceeded', message, { details: { what, limit, actual } })
}
