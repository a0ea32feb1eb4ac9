/**
 * Assigns the shards of all worker groups. Each look compares the current states and does not
 * depend on events, so another node can continue at any time.
 *
 * ```
 *     members, acks ──▶ catalog ─┐
 *     instances ──▶ ShardLists ──┼─▶ plan ──▶ groups.publish
 *     time ──▶ debounce, pauses ─┘
 * ```
 *
 * @module
 */

import { hasCode, RegistryError } from '@rollcall/protocol'
import { together, withoutRepeats, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import {
  desiredMembers,
  unassignedUntil,
  type Catalog,
  type GroupEntry,
  type Plan,
} from '../../catalog/index.ts'
import { GroupSchedule, planGroup, specOf } from './schedule.ts'
import { Seat, type SeatOptions } from './seat.ts'
import { ShardLists, type ShardListsOptions } from './shard-lists.ts'

export interface GroupCoordinatorOptions {
  readonly node: string
  readonly instances: ShardListsOptions['instances']
  readonly sentinel: ShardListsOptions['sentinel']
  readonly catalog: ShardListsOptions['catalog'] & SeatOptions['catalog'] & Pick<Catalog, 'groups'>
  readonly clock: Clock
  readonly log: Logger
}

const LOOK_EVERY_MS = 100

export class GroupCoordinator implements Actor {
  readonly #options: GroupCoordinatorOptions
  readonly #seat: Seat
  readonly #lists: ShardLists
  readonly #log: Logger
  /** Begins anew when another node has coordinated, or when the view was built anew. */
  #schedules = new WeakMap<GroupEntry, GroupSchedule>()
  /** The last plan that was shown, with the state that it is for. */
  readonly #shown = new WeakMap<GroupEntry, { readonly state: string; readonly plan: Plan }>()

  constructor(options: GroupCoordinatorOptions) {
    const { instances, catalog, clock, log } = options
    this.#options = options
    this.#lists = new ShardLists(options)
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
    return together(this.#seat, { run: (either) => this.#coordinate(either) }).run(signal)
  }

  /** Returns what this node would plan now, and the shards that have no owner until then. */
  planOf(group: GroupEntry): Plan {
    const list = this.#lists.of(specOf(group))
    const state = `${group.changes} ${list.version}`
    const shown = this.#shown.get(group)
    if (shown?.state === state) return shown.plan
    const planned = planGroup(group, list, () => 0)
    const next = { ...planned, unassigned: unassignedUntil(planned, group) }
    this.#shown.set(group, { state, plan: next })
    return next
  }

  async #coordinate(signal: AbortSignal): Promise<void> {
    const { clock, catalog } = this.#options
    while (await clock.sleep(LOOK_EVERY_MS, signal)) {
      if (!this.#seat.isOwn) {
        this.#schedules = new WeakMap()
        continue
      }
      // A copy, since the view may change meanwhile.
      const groups = [...catalog.groups.from('')]
      for (const [name, group] of groups) await this.#look(name, group)
    }
  }

  async #look(name: string, group: GroupEntry): Promise<void> {
    const { clock } = this.#options
    // It may have been deleted meanwhile.
    if (!group.spec) return
    const schedule = this.#schedules.get(group) ?? new GroupSchedule()
    this.#schedules.set(group, schedule)
    try {
      const next = schedule.next(group, this.#lists.of(group.spec), clock.monotonicMs())
      if (next) await this.#publish(name, group, next)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      if (hasCode(error, 'group_not_found')) return
      schedule.retry(clock.monotonicMs())
      const { code, message } = error
      this.#log.warn({ group: name, code, reason: message }, 'could not assign shards, retrying')
    }
  }

  async #publish(name: string, group: GroupEntry, next: Plan): Promise<void> {
    const { clock, catalog } = this.#options
    const { changed, forgotten, total } = next
    const atMs = clock.wallMs()
    const last = group.generation?.desired
    const elastic = group.spec?.elastic
    const desired = elastic && desiredMembers(elastic, { shards: total, last, nowMs: atMs })
    if (changed.size + forgotten.length === 0 && desired === last) return
    await catalog.groups.publish(name, { changed, forgotten, desired, atMs })
  }
}

function isEmpty(items: Iterable<unknown>): boolean {
  for (const _ of items) return false
  return true
}
