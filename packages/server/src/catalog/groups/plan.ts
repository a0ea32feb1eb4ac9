/**
 * One planning step of a worker group's coordinator. It computes the next assignments from the
 * members, their current assignments and the existing shards. It is a pure function, so any node
 * can take over when the coordinator stops.
 *
 * No two members work on one shard, because a shard is only granted if nobody holds it:
 *
 * ```
 *   granted ──▶ revoking ──▶ acknowledged ──▶ free ──▶ granted, with a greater token
 *      └───────▶ the membership has ended, and a pause has passed ──▶ free
 * ```
 *
 * A member may take any time to acknowledge, as long as its lease lives.
 *
 * @module
 */

import { appendTo } from '@rollcall/runtime'
import { assign, type Idle, type Worker } from './assign.ts'
import {
  ackOf,
  AWAY,
  LEFT,
  NEW,
  unreleased,
  type Ack,
  type Assignment,
  type GroupSpec,
  type Shard,
  type WorkerRecord,
} from './group-records.ts'

export interface Member extends WorkerRecord {
  /** The revision that created the membership. */
  readonly inc: number
}

export interface GroupState {
  readonly spec: Pick<GroupSpec, 'affinity' | 'graceMs'>
  readonly generation: number
  readonly members: ReadonlyMap<string, Member>
  readonly assignments: ReadonlyMap<string, Assignment>
  readonly acks: ReadonlyMap<string, Ack>
  /** The checkpoints, by shard. */
  readonly checkpoints: ReadonlyMap<string, unknown>
}

export interface PlanRequest {
  readonly state: GroupState
  /** The shards that exist. */
  readonly shards: Iterable<Shard>
  /**
   * False if the list of shards may be incomplete. In that case, no shard is removed for being
   * absent from the list.
   */
  readonly isComplete: boolean
  /**
   * Shards that this plan treats as nonexistent, even if they are in the list or the list is
   * incomplete.
   */
  readonly omitted?: Iterable<string>
  /** How many of the shards may get an owner. Default: all. */
  readonly quota?: number
  /** Assignments that the catalog has lost, and whose owners may still work. Default: none. */
  readonly formerAssignments?: readonly Assignment[]
  /** Returns how long ago the coordinator first saw that a membership and its lease had ended. */
  readonly endedForMs: (inc: number) => number
}

/**
 * Why a shard has no owner:
 * - `awaiting_release`: the previous owner has not yet confirmed that it stopped.
 * - `pending`: a plan gives the shard to a member, but has not been published.
 * - `limit`: the shard exceeds the group's quota.
 */
export type UnassignedReason = Idle | 'awaiting_release' | 'pending' | 'limit'

export interface GroupPlan {
  /** Changed assignments by member. Undefined: the assignment is deleted. */
  readonly changed: ReadonlyMap<string, Assignment | undefined>
  /**
   * Shards that have a checkpoint but are not in the list. If the list is incomplete, they may
   * still exist.
   */
  readonly absent: readonly string[]
  /** The number of shards that exist. */
  readonly total: number
  /** The number of shards that fit within the quota. */
  readonly admitted: number
  /** Shards on which nobody works after this change. */
  readonly unassigned: ReadonlyMap<string, UnassignedReason>
  /** The member that waits for each shard that is `awaiting_release`. */
  readonly awaitedBy: ReadonlyMap<string, string>
  /** The time after which the plan changes even without a new event. Undefined if it never does. */
  readonly againInMs: number | undefined
}

/**
 * How long shards are held back after their membership has ended. The member has already stopped
 * according to its own clock; this delay covers an engine that expired the lease slightly early.
 */
const RELEASE_AFTER_MS = 1_000

/** Plans the next publication. `changed` is empty if there is nothing to do. */
export function plan(request: PlanRequest): GroupPlan {
  const { state } = request
  const holders = findHolders(request)
  const shards = existing(request)
  const admitted = withinQuota(shards, request)
  const { owners, idle } = assignAll(state, admitted, holders)
  const unassigned = new Map<string, UnassignedReason>(idle)
  for (const shard of shards.keys()) if (!admitted.has(shard)) unassigned.set(shard, 'limit')
  const awaitedBy = new Map<string, string>()
  const changed = new Map<string, Assignment | undefined>()
  for (const id of holders.over) changed.set(id, undefined)
  for (const [id, member] of state.members) {
    const wanted = owners.get(id) ?? []
    const next = nextOf({ id, member, wanted }, state, holders)
    for (const shard of wanted) {
      if (next?.assignment.shards.has(shard.id)) continue
      unassigned.set(shard.id, 'awaiting_release')
      awaitedBy.set(shard.id, id)
    }
    if (next?.isChanged) changed.set(id, next.assignment)
  }
  return {
    changed,
    absent: [...state.checkpoints.keys()].filter((shard) => !shards.has(shard)),
    total: shards.size,
    admitted: admitted.size,
    unassigned,
    awaitedBy,
    againInMs: holders.againInMs,
  }
}

/** Who may still work on which shard. */
interface Holders {
  /** The owner of each shard, if that owner is currently a member. */
  readonly owners: ReadonlyMap<string, string>
  /** Shards that may not be granted. */
  readonly held: ReadonlySet<string>
  /** The members whose assignment belongs to a membership that has ended, and holds nothing. */
  readonly over: ReadonlySet<string>
  readonly againInMs: number | undefined
}

function findHolders({ state, formerAssignments = [], endedForMs }: PlanRequest): Holders {
  const { spec, members, assignments, acks } = state
  const owners = new Map<string, string>()
  const held = new Set<string>()
  const over = new Set<string>()
  let againInMs: number | undefined
  for (const [id, assignment] of assignments) {
    const { inc, shards } = assignment
    const member = members.get(id)
    const ack = ackOf(acks, id, inc)
    if (member) for (const shard of shards.keys()) owners.set(shard, id)
    if (member?.inc !== inc) {
      // A member that has rejoined gets its shards back without waiting for the grace period.
      const leftMs = pauseMsOf(ack, member ? 0 : spec.graceMs) - endedForMs(inc)
      if (leftMs <= 0) {
        over.add(id)
        continue
      }
      againInMs = Math.min(againInMs ?? leftMs, leftMs)
    }
    for (const shard of shards.keys()) held.add(shard)
    for (const shard of unreleased(assignment, ack).keys()) held.add(shard)
  }
  for (const { shards, revoking } of formerAssignments) {
    for (const shard of [...shards.keys(), ...revoking.keys()]) held.add(shard)
  }
  return { owners, held, over, againInMs }
}

/** Returns how long the shards of a membership that has ended are held back. */
function pauseMsOf(ack: Ack | undefined, graceMs: number): number {
  if (ack?.generation === LEFT) return 0
  if (ack?.generation === AWAY) return graceMs
  return Math.max(RELEASE_AFTER_MS + (ack?.evicted?.ttlMs ?? 0), graceMs)
}

/**
 * Returns the shards to assign. If the list may be incomplete, shards that are already assigned
 * stay with their owners.
 */
function existing(request: PlanRequest): ReadonlyMap<string, Shard> {
  const { state, shards, isComplete, omitted = [] } = request
  const found = new Map<string, Shard>()
  if (!isComplete) {
    for (const [id, assignment] of state.assignments) {
      const label = labelOf(state, state.members.get(id))
      for (const [shard, { payload }] of assignment.shards) {
        found.set(shard, { id: shard, payload, label })
      }
    }
  }
  for (const shard of shards) found.set(shard.id, shard)
  for (const shard of omitted) found.delete(shard)
  return found
}

/**
 * Returns the shards that members own or are handing over, plus as many other shards as the quota
 * allows.
 */
function withinQuota(
  shards: ReadonlyMap<string, Shard>,
  { state, quota = Infinity }: PlanRequest,
): ReadonlyMap<string, Shard> {
  if (shards.size <= quota) return shards
  const admitted = new Map<string, Shard>()
  for (const assignment of state.assignments.values()) {
    for (const id of [...assignment.shards.keys(), ...assignment.revoking.keys()]) {
      const shard = shards.get(id)
      if (shard) admitted.set(id, shard)
    }
  }
  for (const [id, shard] of shards) {
    if (admitted.size >= quota) break
    admitted.set(id, shard)
  }
  return admitted
}

function labelOf({ spec }: GroupState, member: Member | undefined): string | undefined {
  return spec.affinity === undefined ? undefined : member?.labels[spec.affinity]
}

interface Distribution {
  /** The shards that each member should have. */
  readonly owners: ReadonlyMap<string, readonly Shard[]>
  readonly idle: ReadonlyMap<string, Idle>
}

function assignAll(
  state: GroupState,
  shards: ReadonlyMap<string, Shard>,
  { owners: before }: Holders,
): Distribution {
  const { spec, members } = state
  const workers: Worker[] = []
  const draining = new Set<string>()
  for (const [id, member] of members) {
    const { inc, weight, capacity } = member
    if (ackOf(state.acks, id, inc)?.report?.isLeaving) continue
    if (member.state === 'draining') draining.add(id)
    if (member.state === 'active')
      workers.push({ id, weight, capacity, label: labelOf(state, member) })
  }
  const all = [...shards.values()]
  const assigned = assign({
    shards: spec.affinity === undefined ? all.map(({ id }) => ({ id })) : all,
    workers,
    ownerOf: (shard) => before.get(shard),
  })
  const owners = new Map<string, Shard[]>()
  const idle = new Map<string, Idle>()
  for (const shard of all) {
    const last = before.get(shard.id)
    const isDraining = last !== undefined && draining.has(last)
    const owner = assigned.owners.get(shard.id) ?? (isDraining ? last : undefined)
    if (owner === undefined) idle.set(shard.id, assigned.idle.get(shard.id) ?? 'no_member')
    else appendTo(owners, owner, shard)
  }
  return { owners, idle }
}

interface Next {
  readonly assignment: Assignment
  readonly isChanged: boolean
}

/**
 * Computes a member's next assignment. Returns undefined while an earlier membership of the same
 * member still holds shards.
 */
function nextOf(
  { id, member, wanted }: { id: string; member: Member; wanted: readonly Shard[] },
  state: GroupState,
  { held, over }: Holders,
): Next | undefined {
  const last = state.assignments.get(id)
  const own = last?.inc === member.inc ? last : undefined
  if (last && !own && !over.has(id)) return undefined
  const generation = state.generation + 1
  const ack = ackOf(state.acks, id, member.inc)
  const revoking = unreleased(own, ack)
  // A leaving member is stopping these shards on its own initiative. They are not revoked, so that
  // 0.2.0 nodes also accept their checkpoints.
  const ending = new Set(ack?.report?.isLeaving ? ack.report.stopping : [])
  const shards = new Map([...(own?.shards ?? [])].filter(([shard]) => ending.has(shard)))
  // Shards that are still stopping count against the capacity, which limits the size of the record.
  let vacant = member.capacity - revoking.size - (own?.shards.size ?? 0)
  let isChanged = false
  for (const { id: shard, payload } of wanted) {
    const grant = own?.shards.get(shard)
    if (!grant && (held.has(shard) || vacant <= 0)) continue
    if (!grant) vacant -= 1
    shards.set(shard, { token: grant?.token ?? NEW, payload })
    isChanged ||= !grant || grant.payload !== payload
  }
  for (const [shard, { token }] of own?.shards ?? []) {
    if (shards.has(shard)) continue
    revoking.set(shard, { since: generation, token })
    isChanged = true
  }
  return { assignment: { inc: member.inc, generation, shards, revoking }, isChanged }
}

/** Returns the shards on which no member works until the plan is published, with the reasons. */
export function unassignedUntil(
  { changed, unassigned }: GroupPlan,
  { members, assignments }: Pick<GroupState, 'members' | 'assignments'>,
): ReadonlyMap<string, UnassignedReason> {
  const until = new Map(unassigned)
  for (const next of changed.values()) {
    for (const [shard, { token }] of next?.shards ?? [])
      if (token === NEW) until.set(shard, 'pending')
  }
  for (const [id, { inc, shards }] of assignments) {
    if (members.get(id)?.inc === inc) for (const shard of shards.keys()) until.delete(shard)
  }
  return until
}
