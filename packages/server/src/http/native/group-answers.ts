/**
 * Converts worker groups to what clients see.
 *
 * @module
 */

import type {
  AssignmentView,
  GroupList,
  GroupMember,
  GroupSettings,
  GroupSummary,
  GroupView,
  ShardList,
  ShardView,
} from '@rollcall/protocol'
import type { GroupCoordinator, ShardCounts } from '../../bridges/index.ts'
import type {
  Assignment,
  Grant,
  GroupEntry,
  Groups,
  MemberEntry,
  Plan,
} from '../../catalog/index.ts'
import { nextOf, pageOf, type PageQuery } from './cursors.ts'

type Coordinator = Pick<GroupCoordinator, 'node' | 'countsOf'>

export interface GroupPageQuery extends PageQuery {
  readonly prefix?: string | undefined
}

/** Returns one page of the groups, by name. */
export function groupPageOf(
  { groups, coordinator }: { readonly groups: Groups; readonly coordinator: Coordinator },
  query: GroupPageQuery,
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

export function groupView(name: string, group: GroupEntry, coordinator: Coordinator): GroupView {
  const counts = coordinator.countsOf(group)
  return {
    ...summaryOf(name, group, counts),
    settings: group.spec as GroupSettings,
    revision: group.specRevision,
    coordinator: coordinator.node ?? null,
    members: [...group.members]
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([id, member]) => memberView(group, id, member)),
    idle: counts.idle,
    recent: (group.generation?.recent ?? []).map(({ atMs: at, ...change }) => ({ ...change, at })),
  }
}

function memberView(group: GroupEntry, id: string, member: MemberEntry): GroupMember {
  const { inc, lease, state, weight, capacity, labels } = member
  const own = group.assignments.get(id)
  const shards = own?.inc === inc ? own.shards.size : 0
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
  }
}

/** The shards that a member still has to stop. */
function stoppingOf({ members, acks, assignments }: GroupEntry, member: string): string[] {
  const [own, ack] = [assignments.get(member), acks.get(member)]
  if (!own || own.inc !== members.get(member)?.inc) return []
  const done = ack?.inc === own.inc ? ack.generation : 0
  return [...own.revoking].filter(([, since]) => since > done).map(([shard]) => shard)
}

export interface ShardPageQuery extends PageQuery {
  readonly unassigned?: 'true' | undefined
}

/** Returns one page of the shards of a group, by id. */
export function shardPageOf(
  { name, group, plan }: { readonly name: string; readonly group: GroupEntry; readonly plan: Plan },
  query: ShardPageQuery,
  pageMax: number,
): ShardList {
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
    generation: group.generation?.generation ?? 0,
    members: group.members.size,
    shards: counts.total,
    unassigned: counts.unassigned,
    desiredMembers: group.generation?.desired?.members ?? null,
  }
}

function grantView({ token, payload }: Grant): Pick<ShardView, 'payload'> & { token: number } {
  return payload === undefined ? { token } : { token, payload }
}
