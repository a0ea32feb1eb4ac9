/**
 * Converts worker groups to what clients see.
 *
 * @module
 */

import {
  FAILURE_LIMITS,
  type AssignmentView,
  type GroupList,
  type GroupMember,
  type GroupSettings,
  type GroupSummary,
  type GroupView,
  type ShardFailure,
  type ShardList,
  type ShardView,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import {
  ackOf,
  failingOf,
  reportOf,
  unreleased,
  type Assignment,
  type Grant,
  type GroupEntry,
  type Operations,
  type ShardCounts,
  type WorkerEntry,
} from '../../../operations/index.ts'
import { nextOf, pageOf } from '../cursors.ts'

/** Returns one page of the groups, sorted by name. */
export function groupPageOf(
  { catalog: { groups }, coordinator }: Operations,
  query: QueryOf<'GET /groups'>,
  pageMax: number,
): GroupList {
  const { prefix = '' } = query
  const list = ['groups', prefix]
  const { limit, after } = pageOf(query, list, pageMax)
  const page: GroupSummary[] = []
  for (const [name, group] of groups.from(after ?? prefix)) {
    if (!name.startsWith(prefix)) break
    if (name === after) continue
    if (page.length === limit) return { groups: page, next: nextOf(page.at(-1)?.name, list) }
    page.push(summaryOf(name, group, coordinator.countsOf(group)))
  }
  return { groups: page, next: null }
}

/** Throws `group_not_found`. */
export function groupView(
  { catalog: { groups }, coordinator }: Operations,
  name: string,
): GroupView {
  const group = groups.get(name)
  const counts = coordinator.countsOf(group)
  return {
    ...summaryOf(name, group, counts),
    settings: group.spec as GroupSettings,
    revision: group.specRevision,
    coordinator: coordinator.node ?? null,
    members: [...group.members]
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([id, member]) => memberView(group, id, member)),
    drained: [...groups.drainsOf(name).keys()].filter((id) => !group.members.has(id)).sort(),
    failures: failuresOf(group).slice(0, FAILURE_LIMITS.perGroup),
    idle: counts.idle,
    recent: (group.published?.recent ?? []).map(({ atMs: at, ...change }) => ({ ...change, at })),
  }
}

function memberView(group: GroupEntry, id: string, member: WorkerEntry): GroupMember {
  const { inc, lease, state, weight, capacity, labels } = member
  const own = group.assignments.get(id)
  const shards = own?.inc === inc ? own.shards.size : 0
  const { failing = 0, isLeaving: leaving = false } = reportOf(group, id) ?? {}
  return {
    id,
    inc,
    lease,
    state,
    weight,
    capacity,
    labels,
    shards,
    revoking: stoppingOf(group, id).length,
    failing,
    leaving,
  }
}

/** The shards that a member still has to stop. */
function stoppingOf({ members, acks, assignments }: GroupEntry, member: string): string[] {
  const own = assignments.get(member)
  if (!own || own.inc !== members.get(member)?.inc) return []
  const ack = ackOf(acks, member, own.inc)
  return [
    ...new Set([
      ...unreleased(own, ack).keys(),
      ...(ack?.report?.isLeaving ? ack.report.stopping : []),
    ]),
  ]
}

/** The failing shards whose errors are known, oldest first. */
function failuresOf(group: GroupEntry): ShardFailure[] {
  return [...group.members.keys()]
    .flatMap((member) =>
      (reportOf(group, member)?.failures ?? []).map(({ shard, error, sinceMs: since }) => ({
        shard,
        member,
        error,
        since,
      })),
    )
    .sort((left, right) => left.since - right.since)
}

/** Returns one page of the shards of a group, sorted by id. */
export function shardPageOf(
  { catalog, coordinator }: Operations,
  { name, ...query }: QueryOf<'GET /groups/{name}/shards'> & { readonly name: string },
  pageMax: number,
): ShardList {
  const group = catalog.groups.get(name)
  const plan = coordinator.planOf(group)
  const list = ['shards', name, query.unassigned]
  const { limit, after } = pageOf(query, list, pageMax)
  const shards = new Map<string, ShardView>()
  for (const [id, reason] of plan.unassigned) {
    const to = plan.awaitedBy.get(id)
    shards.set(id, { id, owner: null, reason, ...(to !== undefined && { to }) })
  }
  for (const from of group.members.keys()) {
    for (const id of stoppingOf(group, from)) {
      const shard = shards.get(id)
      if (shard) shard.from = from
    }
  }
  if (query.unassigned === undefined) {
    for (const [owner, { inc, shards: own }] of group.assignments) {
      if (group.members.get(owner)?.inc !== inc) continue
      for (const [id, grant] of own) shards.set(id, { id, owner, ...grantView(grant) })
    }
    for (const { shard: id, member, error } of failuresOf(group)) {
      const shard = shards.get(id)
      if (shard?.owner === member) shard.error = error
    }
  }
  const ids = [...shards.keys()].filter((id) => after === undefined || id > after).sort()
  const page = ids.slice(0, limit).flatMap((id) => shards.get(id) ?? [])
  return { shards: page, next: nextOf(ids.length > limit ? page.at(-1)?.id : undefined, list) }
}

export function assignmentView({ inc, generation, shards, revoking }: Assignment): AssignmentView {
  return {
    inc,
    generation,
    shards: Array.from(shards, ([id, grant]) => ({ id, ...grantView(grant) })),
    revoking: [...revoking.keys()],
  }
}

function summaryOf(name: string, group: GroupEntry, counts: ShardCounts): GroupSummary {
  return {
    name,
    generation: group.published?.generation ?? 0,
    members: group.members.size,
    shards: counts.total,
    unassigned: counts.unassigned,
    failing: failingOf(group),
    desiredMembers: group.published?.desired?.members ?? null,
  }
}

function grantView({ token, payload }: Grant): Pick<ShardView, 'payload'> & { token: number } {
  return payload === undefined ? { token } : { token, payload }
}
