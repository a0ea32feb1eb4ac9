/**
 * Decides when the shards of one group are planned. Time is an argument.
 *
 * @module
 */

import {
  AbsentCheckpoints,
  CancelledShards,
  Demand,
  fixedCount,
  plan,
  type AbsentRoom,
  type GroupEntry,
  type Groups,
  type GroupSpec,
  type GroupPlan,
  type PlanRequest,
} from '../../catalog/index.ts'
import type { CancelledInstance } from './recent-cancels.ts'
import type { ShardList } from './shard-lists.ts'

/** Every group is planned again after this time, in case something was missed, and to expire checkpoints. */
const RECONCILE_MS = 60_000
const RETRY_MS = 1_000

/** The shards of a group, and what restricts which of them may get an owner. */
export type LimitedList = ShardList & Required<Pick<PlanRequest, 'quota' | 'formerAssignments'>>

interface Forgetting {
  readonly room: () => AbsentRoom
  /** See `ShardLists.isCancelled`. */
  readonly isCancelled: (shard: string) => boolean
  readonly nowMs: number
}

/** The shards whose checkpoints are deleted, each with the reason. */
export type Forgotten = ReadonlyMap<string, string>

const REMOVED = 'the shards were removed from the count or list of the group'
const CANCELLED = 'the instances or machines of the shards were deregistered or removed'
const EXPIRED =
  'the shards were absent for too long, or the checkpoints of absent shards exceed a limit'

/** What a node remembers of a group while it coordinates. */
export class GroupSchedule {
  /** The versions of the settings, members and shards at the last call of `next`. */
  #inputs = ''
  /** The value of `group.changes` at the last plan. */
  #planned = -1
  /** When the collected changes are due to be planned. Undefined if there are none. */
  #planAtMs: number | undefined
  /** When the group is planned again without a change. */
  #againAtMs = 0
  /** The quota of the last plan, if it was too small. */
  #tightQuota = Infinity
  /** When this node first saw that a membership had ended. */
  readonly #endedAtMs = new Map<number, number>()
  readonly #absent = new AbsentCheckpoints()
  /** The first cancel of each shard since the last plan. */
  readonly #cancels = new Map<string, CancelledInstance>()
  readonly #cancelled = new CancelledShards()
  readonly #demand = new Demand()
  readonly #groups: Pick<Groups, 'isRenewable'>

  constructor(groups: Pick<Groups, 'isRenewable'>) {
    this.#groups = groups
  }

  /** The bytes of the checkpoints that the group keeps for absent shards. */
  get absentBytes(): number {
    return this.#absent.keptBytes
  }

  /** Collects cancels for the next plan, so that a program can restart within the debounce. */
  noteCancels(cancels: readonly CancelledInstance[]): void {
    for (const one of cancels) if (!this.#cancels.has(one.shard)) this.#cancels.set(one.shard, one)
  }

  /**
   * Returns a plan if one is due. Changes of settings, members and shards are collected for a while.
   * Acknowledgements are not delayed.
   */
  next(group: GroupEntry, list: LimitedList, nowMs: number): GroupPlan | undefined {
    this.#noteEnded(group, nowMs)
    const seen = `${group.inputs} ${list.version} ${list.isComplete} ${list.formerAssignments.length}`
    if (seen !== this.#inputs || this.#cancels.size > 0) {
      this.#inputs = seen
      this.#planAtMs ??= nowMs + specOf(group).debounceMs
    }
    if (list.quota > this.#tightQuota) this.#planAtMs ??= nowMs
    const hasNews = group.changes !== this.#planned || nowMs >= this.#againAtMs
    if (this.#planAtMs === undefined ? !hasNews : nowMs < this.#planAtMs) return undefined
    this.#planAtMs = undefined
    this.#planned = group.changes
    this.#reviewCancels(group)
    const remaining = { ...list, omitted: this.#cancelled.ending }
    const next = planGroup(group, remaining, (inc) => nowMs - (this.#endedAtMs.get(inc) ?? nowMs))
    this.#againAtMs = nowMs + Math.min(next.againInMs ?? RECONCILE_MS, RECONCILE_MS)
    this.#tightQuota = next.admitted < next.total ? list.quota : Infinity
    return next
  }

  /**
   * Returns how many members the group should have after a plan. Also schedules a new plan for the
   * time at which that number may decrease.
   */
  desiredMembers(
    group: GroupEntry,
    { admitted, isComplete }: Pick<GroupPlan, 'admitted'> & Pick<ShardList, 'isComplete'>,
    nowMs: number,
  ): number | undefined {
    const { source, elastic } = specOf(group)
    if (!elastic) return undefined
    const found = isComplete ? 'complete' : 'incomplete'
    const { members, againAtMs } = this.#demand.next(elastic, {
      shards: admitted,
      source: fixedCount(source) === undefined ? found : 'fixed',
      members: group.members.size,
      last: group.published?.desired?.members,
      nowMs,
    })
    this.#againAtMs = Math.min(this.#againAtMs, againAtMs)
    return members
  }

  /** Returns the shards whose checkpoints are deleted with a plan. */
  forgotten(
    group: GroupEntry,
    { absent, isComplete }: Pick<GroupPlan, 'absent'> & Pick<ShardList, 'isComplete'>,
    { room, isCancelled, nowMs }: Forgetting,
  ): Forgotten {
    // If the source is a fixed count or list, a shard disappears only because a user has removed
    // it.
    const isFixed = fixedCount(specOf(group).source) !== undefined
    if (isComplete) for (const shard of absent) if (isCancelled(shard)) this.#cancelled.add(shard)
    const isEnded = (shard: string): boolean => isFixed || this.#cancelled.ending.has(shard)
    const waiting = absent.filter((shard) => !isEnded(shard))
    this.#absent.note(waiting, group.checkpoints, nowMs)
    const expired = isComplete && !this.#absent.isEmpty ? this.#absent.forget(room(), nowMs) : []
    return new Map([
      ...absent.filter(isEnded).map((shard) => [shard, isFixed ? REMOVED : CANCELLED] as const),
      ...expired.map((shard) => [shard, EXPIRED] as const),
    ])
  }

  /** Schedules a new plan soon. Call it if the last plan could not be stored. */
  retry(nowMs: number): void {
    this.#againAtMs = nowMs + RETRY_MS
  }

  #reviewCancels(group: GroupEntry): void {
    for (const { shard, hasRestarted } of this.#cancels.values()) {
      if (!hasRestarted()) this.#cancelled.add(shard)
    }
    this.#cancels.clear()
    this.#cancelled.settle(group)
  }

  #noteEnded(group: GroupEntry, nowMs: number): void {
    const ended = new Set<number>()
    for (const [id, { inc }] of group.assignments)
      if (!this.#groups.isRenewable(group, id, inc)) ended.add(inc)
    for (const inc of this.#endedAtMs.keys()) if (!ended.has(inc)) this.#endedAtMs.delete(inc)
    for (const inc of ended) if (!this.#endedAtMs.has(inc)) this.#endedAtMs.set(inc, nowMs)
  }
}

/** Plans the shards of a group in the view. */
export function planGroup(
  group: GroupEntry,
  list: LimitedList & Pick<PlanRequest, 'omitted'>,
  endedForMs: PlanRequest['endedForMs'],
): GroupPlan {
  const { members, assignments, acks, checkpoints } = group
  const generation = group.published?.generation ?? 0
  const state = { spec: specOf(group), generation, members, assignments, acks, checkpoints }
  return plan({ ...list, state, endedForMs })
}

export function specOf({ spec }: GroupEntry): GroupSpec {
  if (!spec) throw new Error('A group without settings is not listed.')
  return spec
}
