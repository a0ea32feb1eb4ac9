/**
 * Assigns the shards of all worker groups. Each round compares the current states, so another node
 * can take over at any time. Events are needed only for cancels that a new registration has already
 * replaced.
 *
 * ```
 *     members, acks ──▶ catalog ─┐
 *     instances ──▶ ShardLists ──┼─▶ plan ──▶ groups.publish
 *     time ──▶ debounce, pauses ─┘
 * ```
 *
 * @module
 */

import { failureFacts, hasCode } from '@rollcall/protocol'
import {
  getOrAdd,
  together,
  withoutRepeats,
  type Actor,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import {
  fixedCount,
  keptByOthers,
  unassignedUntil,
  type AbsentRoom,
  type Catalog,
  type GroupEntry,
  type GroupPlan,
  type ShardShares,
  type UnassignedReason,
} from '../../catalog/index.ts'
import { RecentCancels, type CancelledInstance } from './recent-cancels.ts'
import { GroupSchedule, planGroup, specOf, type Forgotten, type LimitedList } from './schedule.ts'
import { Seat, type SeatOptions } from './seat.ts'
import { ShardLists, type ShardListsOptions } from './shard-lists.ts'

export interface GroupCoordinatorOptions {
  readonly node: string
  readonly instances: ShardListsOptions['instances']
  readonly sentinel: ShardListsOptions['sentinel']
  readonly catalog: ShardListsOptions['catalog'] & SeatOptions['catalog'] & Pick<Catalog, 'groups'>
  readonly limits: ShardShares & {
    /** See `AbsentRoom.spareBytes`. */
    spareCoordinationBytes(group: string): number
  }
  readonly clock: Clock
  readonly log: Logger
}

/** The shard counts of a plan. */
export interface ShardCounts {
  readonly total: number
  readonly unassigned: number
  readonly idle: Readonly<Partial<Record<UnassignedReason, number>>>
}

interface Shown {
  /** The versions of the group and of its shard list when the plan was made. */
  readonly state: string
  /** The part of its quota that the plan has used. */
  readonly usedQuota: number
  readonly counts: ShardCounts
}

/** A plan, with the decisions that the schedule adds to it. */
interface Decided extends GroupPlan, Pick<LimitedList, 'isComplete'> {
  readonly members: number | undefined
  readonly forgotten: Forgotten
}

/** The inputs that a round over all groups has collected for one group. */
interface Round extends Pick<AbsentRoom, 'others'> {
  readonly cancels: readonly CancelledInstance[]
}

const LOOK_EVERY_MS = 100
/** After a plan with more shards than this, the coordinator yields to the event loop. */
const LARGE_PLAN = 1_000
const NO_ROOM =
  'All worker groups together have reached the limit for shards; delete or shrink a group.'

export class GroupCoordinator implements Actor {
  readonly #options: GroupCoordinatorOptions
  readonly #seat: Seat
  readonly #lists: ShardLists
  readonly #cancels: RecentCancels
  readonly #log: Logger
  /**
   * The schedule of each group. It starts afresh after another node has coordinated, or after the
   * view was rebuilt.
   */
  #schedules = new WeakMap<GroupEntry, GroupSchedule>()
  readonly #shown = new WeakMap<GroupEntry, Shown>()
  /** The last plan. Only one is cached, because a plan has an entry for each unassigned shard. */
  #last: { readonly shown: Shown; readonly plan: GroupPlan } | undefined

  constructor(options: GroupCoordinatorOptions) {
    const { instances, catalog, clock, log } = options
    this.#options = options
    this.#lists = new ShardLists(options)
    this.#cancels = new RecentCancels(instances)
    this.#log = withoutRepeats(log, clock)
    this.#seat = new Seat({
      ...options,
      hasWork: () => !isEmpty(catalog.groups.from('')),
      isIsolated: () => instances.gap === 'isolated',
    })
  }

  /** The node that assigns the shards, as far as this node knows. */
  get node(): string | undefined {
    return this.#seat.holder
  }

  /** Assigns shards until `signal` aborts. Rejects only for bugs. */
  run(signal: AbortSignal): Promise<void> {
    const stopFollowing = this.#cancels.follow(() => this.#seat.isOwn)
    const actor = together(this.#seat, { run: (either) => this.#coordinate(either) })
    return actor.run(signal).finally(stopFollowing)
  }

  /**
   * Returns the plan that this node would make now. Its `unassigned` has the shards that have no
   * owner until that plan takes effect.
   */
  planOf(group: GroupEntry): GroupPlan {
    const list = this.#listOf(group)
    const known = this.#shownOf(group, list)
    if (this.#last && this.#last.shown === known) return this.#last.plan
    const planned = planGroup(group, list, () => 0)
    const plan = { ...planned, unassigned: unassignedUntil(planned, group) }
    const usedQuota = Math.min(list.quota, plan.total)
    const shown = { state: stateOf(group, list), usedQuota, counts: count(plan) }
    this.#shown.set(group, shown)
    this.#last = { shown, plan }
    return plan
  }

  /** Returns the shard counts of `planOf`. It computes a new plan only if the group has changed. */
  countsOf(group: GroupEntry): ShardCounts {
    return this.#shownOf(group, this.#listOf(group))?.counts ?? count(this.planOf(group))
  }

  #shownOf(group: GroupEntry, list: LimitedList): Shown | undefined {
    const shown = this.#shown.get(group)
    if (shown?.state !== stateOf(group, list)) return undefined
    return shown.usedQuota === Math.min(list.quota, shown.counts.total) ? shown : undefined
  }

  #listOf(group: GroupEntry): LimitedList {
    const { catalog, limits } = this.#options
    const quota = catalog.groups.budget.quotaOf(group, limits)
    const formerAssignments = catalog.groups.formerOwners.assignmentsOf(group.name)
    return { ...this.#lists.of(specOf(group)), quota, formerAssignments }
  }

  async #coordinate(signal: AbortSignal): Promise<void> {
    const { clock, catalog } = this.#options
    while (await clock.sleep(LOOK_EVERY_MS, signal)) {
      const cancelsOf = this.#cancels.take()
      if (!this.#seat.isOwn) {
        this.#schedules = new WeakMap()
        continue
      }
      // Copy the list, because the view may change during the loop.
      const groups = [...catalog.groups.from('')]
      const keptBy = (group: GroupEntry) => this.#schedules.get(group)?.absentBytes ?? 0
      const othersThan = keptByOthers(groups.map(([, group]) => keptBy(group)))
      for (const [name, group] of groups) {
        // The group may have been deleted while an earlier one was planned.
        if (!group.spec) continue
        const round = { others: othersThan(keptBy(group)), cancels: cancelsOf(group.spec.source) }
        const planned = await this.#look(name, group, round)
        if (planned > LARGE_PLAN && !(await clock.sleep(0, signal))) return
      }
    }
  }

  /**
   * Plans one group and publishes the result, if a plan is due. Returns the number of shards that
   * were planned.
   */
  async #look(name: string, group: GroupEntry, { others, cancels }: Round): Promise<number> {
    const { clock, catalog, limits } = this.#options
    const schedule = getOrAdd(this.#schedules, group, () => new GroupSchedule(catalog.groups))
    schedule.noteCancels(cancels)
    try {
      const list = this.#listOf(group)
      const next = schedule.next(group, list, clock.monotonicMs())
      if (!next) return 0
      const planned = { ...next, isComplete: list.isComplete }
      const nowMs = clock.monotonicMs()
      const members = schedule.desiredMembers(group, planned, nowMs)
      const room = () => ({ others, spareBytes: limits.spareCoordinationBytes(name) })
      const isCancelled = (shard: string) => this.#lists.isCancelled(specOf(group).source, shard)
      const forgotten = schedule.forgotten(group, planned, { room, isCancelled, nowMs })
      await this.#publish(name, group, { ...planned, members, forgotten })
      return next.total
    } catch (error) {
      if (hasCode(error, 'group_not_found')) return 0
      this.#log.warn({ group: name, ...failureFacts(error) }, 'could not assign shards, retrying')
      schedule.retry(clock.monotonicMs())
      return 0
    }
  }

  async #publish(name: string, group: GroupEntry, next: Decided): Promise<void> {
    const { clock, catalog } = this.#options
    const { changed, members } = next
    const forgotten = [...next.forgotten.keys()]
    const { source } = specOf(group)
    const atMs = clock.wallMs()
    const last = group.published?.desired
    const renewed = members === undefined ? undefined : { members, sinceMs: atMs }
    const desired = members === last?.members ? last : renewed
    const isFixed = fixedCount(source) !== undefined
    const admitted = isFixed
      ? 0
      : catalog.groups.budget.admittedBy(group, next.admitted, next.isComplete)
    if (next.admitted < next.total)
      this.#log.warn({ group: name, reason: NO_ROOM }, 'left shards without an owner')
    const isCounted = isFixed || admitted === group.published?.admitted
    if (changed.size + forgotten.length === 0 && desired === last && isCounted) return
    const publication = { changed, forgotten, desired, admitted, atMs }
    if (await catalog.groups.publish(name, publication))
      this.#logDeleted(name, group, next.forgotten)
  }

  #logDeleted(name: string, { checkpoints }: GroupEntry, forgotten: Forgotten): void {
    const counts = new Map<string, number>()
    for (const [shard, reason] of forgotten) {
      // A publication deletes only a part of a long list.
      if (!checkpoints.has(shard)) counts.set(reason, (counts.get(reason) ?? 0) + 1)
    }
    for (const [reason, deleted] of counts) {
      this.#log.info(
        { group: name, count: deleted, reason },
        'deleted checkpoints of a worker group',
      )
    }
  }
}

function stateOf({ changes }: GroupEntry, { version, formerAssignments }: LimitedList): string {
  return `${changes} ${version} ${formerAssignments.length}`
}

function count({ total, unassigned }: GroupPlan): ShardCounts {
  const idle: Partial<Record<UnassignedReason, number>> = {}
  for (const reason of unassigned.values()) idle[reason] = (idle[reason] ?? 0) + 1
  return { total, unassigned: unassigned.size, idle }
}

function isEmpty([first]: Iterable<unknown>): boolean {
  return first === undefined
}
