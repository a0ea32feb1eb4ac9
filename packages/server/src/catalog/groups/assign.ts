/**
 * Decides which member works on which shard. A pure function, which moves as few shards as
 * possible.
 *
 * @module
 */

import { appendTo } from '@rollcall/runtime'
import type { Shard } from './group-records.ts'

/** A member that takes shards. */
export interface Worker {
  readonly id: string
  readonly weight: number
  readonly capacity: number
  /** The value of the label by which the group assigns its shards. */
  readonly label: string | undefined
}

/** Why no member works on a shard. `affinity`: no member has its label. */
export type Idle = 'no_member' | 'affinity' | 'capacity'

export interface ShardAssignment {
  /** The worker of each shard that has one. */
  readonly owners: ReadonlyMap<string, string>
  readonly idle: ReadonlyMap<string, Idle>
}

export interface AssignRequest {
  readonly shards: Iterable<Shard>
  readonly workers: readonly Worker[]
  /** Returns the worker that has the shard now. */
  readonly ownerOf: (shard: string) => string | undefined
}

/**
 * Assigns shards to workers. Shards with a label go first, since fewer workers can take them. The
 * unlabelled shards then balance the load.
 */
export function assign({ shards, workers, ownerOf }: AssignRequest): ShardAssignment {
  const owners = new Map<string, string>()
  const idle = new Map<string, Idle>()
  const taken = new Map<string, number>()
  const byLabel = new Map<string, Shard[]>()
  const anywhere: Shard[] = []
  for (const shard of shards) {
    if (shard.label === undefined) anywhere.push(shard)
    else appendTo(byLabel, shard.label, shard)
  }
  const place = (group: readonly Shard[], able: readonly Worker[], without: Idle) => {
    const vacancies = vacanciesFor(group, { workers: able, taken, ownerOf })
    const unplaced = group.filter(({ id }) => {
      const owner = ownerOf(id)
      return owner === undefined || !occupy(id, owner)
    })
    const free = vacancies.keys()
    let next = free.next()
    for (const { id } of unplaced) {
      while (!next.done && !occupy(id, next.value)) next = free.next()
      if (next.done) idle.set(id, able.length === 0 ? without : 'capacity')
    }
    function occupy(shard: string, worker: string): boolean {
      const vacant = vacancies.get(worker) ?? 0
      if (vacant === 0) return false
      vacancies.set(worker, vacant - 1)
      owners.set(shard, worker)
      taken.set(worker, (taken.get(worker) ?? 0) + 1)
      return true
    }
  }
  for (const [label, group] of byLabel) {
    const able = workers.filter((worker) => worker.label === label)
    place(group, able, workers.length === 0 ? 'no_member' : 'affinity')
  }
  place(anywhere, workers, 'no_member')
  return { owners, idle }
}

interface Placing {
  readonly workers: readonly Worker[]
  readonly taken: ReadonlyMap<string, number>
  readonly ownerOf: AssignRequest['ownerOf']
}

/** Returns how many of these shards each worker gets. */
function vacanciesFor(
  shards: readonly Shard[],
  { workers, taken, ownerOf }: Placing,
): Map<string, number> {
  const owned = new Map<string, number>()
  for (const { id } of shards) {
    const owner = ownerOf(id)
    if (owner !== undefined) owned.set(owner, (owned.get(owner) ?? 0) + 1)
  }
  const shares = shareOut(
    shards.length,
    workers.map(({ id, weight, capacity }) => ({
      weight,
      capacity,
      taken: taken.get(id) ?? 0,
      owned: owned.get(id) ?? 0,
    })),
  )
  return new Map(workers.map(({ id }, at) => [id, shares[at] ?? 0]))
}

interface MemberLoad {
  /** 1 to 1,000. */
  readonly weight: number
  readonly capacity: number
  /** The number of shards already assigned to the member in this run. */
  readonly taken: number
  /** How many of the shards the member owns now. It keeps them if its share is large enough. */
  readonly owned: number
}

/** Steps of the binary search for the load: enough to distinguish any two fractions of weights. */
const HALVINGS = 60

/**
 * Divides a number of shards among members by weight, and returns how many more each one gets.
 *
 * All members are filled to the same load per weight
 * (the highest for which there are enough shards), so a change of one member or shard changes few
 * shares. The remaining shards go one by one to the members that are next; among these, to those
 * that own more than their share. If the capacity is exhausted, some shards remain.
 */
function shareOut(count: number, members: readonly MemberLoad[]): readonly number[] {
  const filledTo = (load: number) =>
    members.map(({ weight, capacity, taken }) =>
      Math.max(0, Math.min(capacity, Math.floor(load * weight)) - taken),
    )
  let shares = filledTo(0)
  let next = filledTo(Infinity)
  if (sum(next) <= count) return next
  let low = 0
  let high = count + 1 + Math.max(...members.map(({ taken }) => taken))
  for (let halving = 0; halving < HALVINGS; halving += 1) {
    const load = (low + high) / 2
    const filled = filledTo(load)
    if (sum(filled) <= count) [low, shares] = [load, filled]
    else [high, next] = [load, filled]
  }
  const ownsMore = (at: number) => (members[at]?.owned ?? 0) > (shares[at] ?? 0)
  const receivers = Array.from(members.keys())
    .filter((at) => (next[at] ?? 0) > (shares[at] ?? 0))
    .sort((left, right) => Number(ownsMore(right)) - Number(ownsMore(left)))
  const extra = new Set(receivers.slice(0, count - sum(shares)))
  return shares.map((share, at) => (extra.has(at) ? share + 1 : share))
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0)
}
