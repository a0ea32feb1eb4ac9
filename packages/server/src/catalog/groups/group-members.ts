/**
 * The members of worker groups: they join, are changed, and leave or are evicted.
 *
 * @module
 */

import { checkLimit, hasCode, RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Commit, CommitResult, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import type { WriteOptions } from '../idempotency/idempotency.ts'
import { RequestLeases } from '../idempotency/request-leases.ts'
import { drainKey, groupPartKey, groupSpecKey } from '../key-schema.ts'
import type { AmongLeases } from '../leases/find-lease.ts'
import type { LeaseMeta } from '../leases/lease-meta.ts'
import { checkHolderTtl, useLeases } from '../leases/lease-use.ts'
import { commitOrLose, Lost, untilWon } from '../concurrency/lost-races.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { alreadyExists } from '../refusals.ts'
import { remember } from './drains.ts'
import { confirmationId, type FormerOwners } from './former-owners.ts'
import { checkMember, checkGroupName } from './group-checks.ts'
import {
  ackOf,
  AWAY,
  LEFT,
  type Ack,
  type Assignment,
  type WorkerRecord,
  type WorkerState,
} from './group-records.ts'
import type { WorkerEntry } from './group-table.ts'
import { groupOf, put, writeGroup, type GroupWriteParts, type SourceCheck } from './group-writes.ts'

export interface WorkerPlace {
  readonly group: string
  readonly member: string
}

export interface JoinRequest
  extends WorkerPlace, Omit<WorkerRecord, 'state'>, WriteOptions, AmongLeases, SourceCheck {
  /**
   * The member's state. Defaults to the state that the group remembers for this name, or else
   * `active`.
   */
  readonly state?: WorkerState | undefined
  /** A native lease. The membership ends with it. */
  readonly lease: number
}

/** Identifies a membership: the period from when a member joins until it leaves. */
export interface WorkerMembership extends WorkerPlace {
  /** The revision that created the membership. */
  readonly inc: number
}

const NONE = new Map<string, never>()

export class GroupMembers {
  readonly #parts: GroupWriteParts
  readonly #core: CatalogCore
  readonly #formerOwners: FormerOwners
  readonly #confirmationLeases: RequestLeases

  constructor(parts: GroupWriteParts, formerOwners: FormerOwners) {
    this.#parts = parts
    this.#core = parts.core
    this.#formerOwners = formerOwners
    const { engine, clock } = parts.core.options
    this.#confirmationLeases = new RequestLeases({ engine, clock })
  }

  /**
   * Adds a member, or changes it if it has joined under the same lease. Rejects with
   * `already_exists` if it is present under another lease, and with `lease_lost`.
   */
  async join(
    request: JoinRequest,
  ): Promise<WriteOutcome & { readonly inc: number; readonly created: boolean }> {
    const { group, member, lease, idempotency } = request
    checkGroupName('member name', member)
    checkMember(request)
    try {
      const used = await useLeases(this.#core, [lease], request)
      checkHolderTtl(this.#core, lease)
      const attempt = async (receipt: readonly Operation[]) => {
        const { members, spec } = groupOf(this.#core, group)
        if (spec) request.checkSource?.(spec.source)
        const known = members.get(member)
        if (known && known.lease !== lease) throw alreadyMember(request)
        // The limit is not exact, since others may join meanwhile.
        if (!known) checkLimit('members in a group', GROUP_LIMITS.members, members.size + 1)
        const drain = this.#core.tables.drains.of(group).get(member)
        const { state = drain?.state ?? 'active' } = request
        const drains = drain && drain.state !== state ? this.#remember(request, state) : []
        const revision = await this.#put({ ...request, state }, known, [
          ...used,
          ...drains,
          ...receipt,
        ])
        if (revision instanceof Lost) return revision
        return { revision, inc: known?.inc ?? revision, created: !known }
      }
      return await writeGroup(this.#parts, { group, idempotency, attempt })
    } catch (error) {
      throw hasCode(error, 'lease_not_found') ? membershipLost(request) : error
    }
  }

  /**
   * Changes a member. The member's state outlives its membership, so an absent member can be made
   * active again. Rejects with `member_not_found`.
   */
  edit(
    { group, member }: WorkerPlace,
    changes: Partial<WorkerRecord>,
    { idempotency }: WriteOptions = {},
  ): Promise<WriteOutcome> {
    const attempt = async (receipt: readonly Operation[]) => {
      const known = groupOf(this.#core, group).members.get(member)
      const { state, ...others } = changes
      const then = [...(state ? this.#remember({ group, member }, state) : []), ...receipt]
      if (!known) {
        const isDrained = this.#core.tables.drains.of(group).has(member)
        if (!isDrained || Object.keys(others).length > 0) throw memberNotFound({ group, member })
        const compares = [unchanged(groupPartKey(group, 'member', member), 0)]
        const revision = await commitOrLose(this.#core, { compares, then })
        return revision instanceof Lost ? revision : { revision }
      }
      const edited = { ...known, ...changes }
      checkMember(edited)
      const revision = await this.#put({ group, member, ...edited }, known, then)
      return revision instanceof Lost ? revision : { revision }
    }
    return writeGroup(this.#parts, { group, idempotency, attempt })
  }

  /**
   * Ends a membership, or confirms that it has ended. Call this only after the member has stopped
   * its work, because its shards become free immediately. If `returns` is true, the shards are
   * reserved for the group's grace period instead. If `returns` is false, the member's drained
   * state is forgotten.
   */
  async leave(
    membership: WorkerMembership,
    { returns }: { readonly returns?: boolean | undefined } = {},
  ): Promise<WriteOutcome> {
    const { group, member, inc } = membership
    // The confirmation also counts if the restored content lacks the group, which may be created again.
    if (this.#formerOwners.has(group, inc)) await this.#confirmStop(membership)
    const { members, assignments } = groupOf(this.#core, group)
    const own = assignments.get(member)
    const isDrained = (members.get(member)?.state ?? 'active') !== 'active'
    const ack: Ack = { inc, generation: returns && !isDrained ? AWAY : LEFT }
    const confirm = own?.inc === inc ? [putAck(membership, ack)] : []
    const forget =
      returns === false ? [{ kind: 'delete', key: drainKey(group, member) } as const] : []
    let result = await this.#end(membership, { compares: [], then: [...confirm, ...forget] })
    if (!result.succeeded && own?.inc === inc) {
      const compares = [unchanged(groupPartKey(group, 'assignment', member), own.revision)]
      result = await this.#core.commit({ compares, then: confirm })
    }
    return { revision: result.revision, isBehind: !(await this.#core.waitForView(result.revision)) }
  }

  /**
   * Ends the memberships attached to a lease that is about to be revoked. A member that is cut off
   * from the registry assumes that it may work until its ttl expires, so its shards are held back
   * for that long, unless the member confirms earlier that it has stopped.
   */
  async evict({ id: lease, ttlMs }: Pick<LeaseMeta, 'id' | 'ttlMs'>): Promise<void> {
    // A member may have joined through another node. The lease of a lock or a leader skips this
    // read, so that a view that is behind never delays a release.
    if (this.#core.tables.elections.under(lease).length === 0)
      await this.#core.readable({ consistency: 'linearizable' })
    for (const { group, id: member } of this.#core.tables.groups.under(lease)) {
      await untilWon(this.#core, group, async () => {
        const entry = this.#core.tables.groups.get(group)
        const known = entry?.members.get(member)
        if (!entry || known?.lease !== lease) return undefined
        const { inc } = known
        const own = entry.assignments.get(member)
        const { generation = 0, report } = ackOf(entry.acks, member, inc) ?? {}
        const ack: Ack = { inc, generation, report, evicted: { lease, ttlMs } }
        const { succeeded, revision } = await this.#end(
          { group, member, inc },
          {
            compares: [unchanged(groupPartKey(group, 'assignment', member), own?.revision ?? 0)],
            then: own?.inc === inc ? [putAck({ group, member }, ack)] : [],
          },
        )
        return succeeded ? undefined : new Lost(revision)
      })
    }
  }

  /** Returns the member in the view. Throws `lease_lost` if the membership has ended. */
  get({ group, member, inc }: WorkerMembership): WorkerEntry {
    const known = groupOf(this.#core, group).members.get(member)
    if (known?.inc === inc) return known
    throw membershipLost({ group, member })
  }

  /**
   * Returns the assignment of a membership if it is newer than publication `generation`. Throws
   * `lease_lost`.
   */
  assignmentAfter(membership: WorkerMembership, generation: number): Assignment | undefined {
    const { inc } = this.get(membership)
    const own = groupOf(this.#core, membership.group).assignments.get(membership.member)
    const assignment = own?.inc === inc ? own : { inc, generation: 0, shards: NONE, revoking: NONE }
    return assignment.generation > generation ? assignment : undefined
  }

  /** Tells all nodes that a former owner has stopped. The record expires with a shared lease. */
  async #confirmStop({ group, member, inc }: WorkerMembership): Promise<void> {
    const key = groupPartKey(group, 'ack', confirmationId(member, inc))
    const value = encodeJson({ inc, generation: LEFT } satisfies Ack)
    await this.#confirmationLeases.use((lease) =>
      this.#core.commit({ compares: [], then: [put(key, value, lease)] }),
    )
  }

  #end(
    { group, member, inc }: WorkerMembership,
    { compares, then }: Commit,
  ): Promise<CommitResult> {
    const key = groupPartKey(group, 'member', member)
    return this.#core.commit({
      compares: [{ kind: 'revision', key, of: 'create', is: '=', revision: inc }, ...compares],
      then: [{ kind: 'delete', key }, ...then],
    })
  }

  #remember({ group, member }: WorkerPlace, state: WorkerState): Operation[] {
    const drains = this.#core.tables.drains.of(group)
    return remember({ group, member, state, drains, present: groupOf(this.#core, group).members })
  }

  #put(
    request: WorkerPlace & WorkerRecord & { readonly lease: number },
    known: WorkerEntry | undefined,
    more: readonly Operation[],
  ): Promise<number | Lost> {
    const { group, member, lease, weight, capacity, labels, state } = request
    const key = groupPartKey(group, 'member', member)
    const record: WorkerRecord = { weight, capacity, labels, state }
    return commitOrLose(this.#core, {
      compares: [
        unchanged(key, known?.revision ?? 0),
        { kind: 'exists', key: groupSpecKey(group), exists: true },
      ],
      then: [put(key, encodeJson(record), lease), ...more],
    })
  }
}

/**
 * Writes an acknowledgement without a lease, since it must outlive the membership. The coordinator
 * deletes it.
 */
function putAck({ group, member }: WorkerPlace, ack: Ack): Operation {
  return put(groupPartKey(group, 'ack', member), encodeJson(ack))
}

function alreadyMember({ group, member }: WorkerPlace): RegistryError {
  const message = `"${member}" is a member of "${group}" under another lease; wait until that lease has ended, or use another member name.`
  return alreadyExists(message, { group, member })
}

function memberNotFound({ group, member }: WorkerPlace): RegistryError {
  const message = `"${member}" is not a member of "${group}" now; check its name.`
  return new RegistryError('member_not_found', message, { details: { group, member } })
}

function membershipLost({ group, member }: WorkerPlace): RegistryError {
  const message = `The membership of "${member}" in "${group}" has ended; stop its work, and join again with a new lease.`
  return new RegistryError('lease_lost', message, { details: { group, member } })
}
