/**
 * The members of worker groups: join, leave, acknowledge, and the checkpoints of their shards.
 *
 * @module
 */

import { hasCode, limitExceeded, RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore, Written } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import type { WriteOptions } from '../idempotency.ts'
import { groupPartKey, groupSpecKey } from '../key-schema.ts'
import { checkHolderTtl, useLeases } from '../leases/lease-use.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { commitOrLose, Lost, untilWon } from '../lost-races.ts'
import { alreadyExists } from '../refusals.ts'
import { checkMember, checkMemberRoom, checkName } from './group-checks.ts'
import {
  encodeRecord,
  LEFT,
  type Ack,
  type Assignment,
  type Checkpoint,
  type MemberRecord,
} from './group-records.ts'
import type { MemberEntry } from './group-table.ts'
import { groupOf, put, unchanged, writeGroup, type GroupWriteParts } from './group-writes.ts'

export interface MemberPlace {
  readonly group: string
  readonly member: string
}

export interface JoinRequest extends MemberPlace, MemberRecord, WriteOptions {
  /** A native lease. The membership ends with it. */
  readonly lease: number
}

/** One membership of a member. */
export interface Membership extends MemberPlace {
  /** The revision that created it. */
  readonly inc: number
}

export interface CheckpointRequest extends Membership {
  readonly shard: string
  readonly token: number
  readonly data: Uint8Array
}

const NONE = new Map<string, never>()

export class GroupMembers {
  readonly #parts: GroupWriteParts
  readonly #core: CatalogCore

  constructor(parts: GroupWriteParts) {
    this.#parts = parts
    this.#core = parts.core
  }

  /**
   * Adds a member, or changes it if it has joined under the same lease. Rejects with
   * `already_exists` if it is present under another lease, and with `lease_lost`.
   */
  async join(
    request: JoinRequest,
  ): Promise<Written & { readonly inc: number; readonly created: boolean }> {
    const { group, member, lease, idempotency } = request
    checkName('member name', member)
    checkMember(request)
    try {
      const used = await useLeases(this.#core, [lease])
      checkHolderTtl(this.#core, lease)
      const attempt = async (marks: readonly Operation[]) => {
        const { members } = groupOf(this.#core, group)
        const known = members.get(member)
        if (known && known.lease !== lease) throw alreadyMember(request)
        if (!known) checkMemberRoom(members.size)
        const revision = await this.#put(request, known, [...used, ...marks])
        if (revision instanceof Lost) return revision
        return { revision, inc: known?.inc ?? revision, created: !known }
      }
      return await writeGroup(this.#parts, { group, idempotency, attempt })
    } catch (error) {
      throw hasCode(error, 'lease_not_found') ? membershipLost(request) : error
    }
  }

  /** Changes a member that is present. Rejects with `member_not_found`. */
  edit(
    { group, member }: MemberPlace,
    changes: Partial<MemberRecord>,
    { idempotency }: WriteOptions = {},
  ): Promise<Written> {
    const attempt = async (marks: readonly Operation[]) => {
      const known = groupOf(this.#core, group).members.get(member)
      if (!known) throw memberNotFound({ group, member })
      const edited = { ...known, ...changes }
      checkMember(edited)
      const revision = await this.#put({ group, member, ...edited }, known, marks)
      return revision instanceof Lost ? revision : { revision }
    }
    return writeGroup(this.#parts, { group, idempotency, attempt })
  }

  /**
   * Ends a membership, if it has not ended yet. Call it when the member has stopped its work: its
   * shards are free at once.
   */
  async leave({ group, member, inc }: Membership): Promise<Written> {
    const key = groupPartKey(group, 'member', member)
    const ack: Ack = { inc, generation: LEFT }
    const hasShards = groupOf(this.#core, group).assignments.get(member)?.inc === inc
    const { revision } = await this.#core.commit({
      compares: [{ kind: 'revision', key, of: 'create', is: '=', revision: inc }],
      then: [
        { kind: 'delete', key },
        ...(hasShards ? [put(groupPartKey(group, 'ack', member), encodeRecord(ack))] : []),
      ],
    })
    return { revision, isBehind: await this.#core.isBehind(revision) }
  }

  /** Returns the member in the view. Throws `lease_lost` if the membership has ended. */
  get({ group, member, inc }: Membership): MemberEntry {
    const known = groupOf(this.#core, group).members.get(member)
    if (known?.inc === inc) return known
    throw membershipLost({ group, member })
  }

  /** Returns the shards of a membership if they are later than a generation. Throws `lease_lost`. */
  assignmentAfter(membership: Membership, generation: number): Assignment | undefined {
    const { inc } = this.get(membership)
    const own = groupOf(this.#core, membership.group).assignments.get(membership.member)
    const assignment = own?.inc === inc ? own : { inc, generation: 0, shards: NONE, revoking: NONE }
    return assignment.generation > generation ? assignment : undefined
  }

  /**
   * Confirms that a member has stopped all shards that were revoked up to a generation. Rejects with
   * `lease_lost`.
   */
  async acknowledge(membership: Membership, generation: number): Promise<void> {
    const { group, member, inc } = membership
    const key = groupPartKey(group, 'ack', member)
    await untilWon(this.#core, group, async () => {
      const { lease } = this.get(membership)
      const last = groupOf(this.#core, group).acks.get(member)
      if (last?.inc === inc && last.generation >= generation) return last.revision
      const create = { kind: 'revision', of: 'create', is: '=', revision: inc } as const
      return commitOrLose(this.#core, {
        compares: [
          { ...create, key: groupPartKey(group, 'member', member) },
          unchanged(key, last?.revision ?? 0),
        ],
        then: [put(key, encodeRecord({ inc, generation } satisfies Ack), lease)],
      })
    })
  }

  /** Stores data for the next owner of a shard. Rejects with `not_holder` if another one has it. */
  saveCheckpoint(request: CheckpointRequest): Promise<Written> {
    const { group, member, inc, shard, token, data } = request
    const { checkpointBytes } = GROUP_LIMITS
    if (data.length > checkpointBytes) {
      throw limitExceeded('checkpoint bytes', checkpointBytes, data.length)
    }
    const checkpoint: Checkpoint = { token, dataBase64: Buffer.from(data).toString('base64') }
    const attempt = async () => {
      const assignment = groupOf(this.#core, group).assignments.get(member)
      const grant = assignment?.inc === inc ? assignment.shards.get(shard) : undefined
      if (!assignment || grant?.token !== token) throw notOwner(request)
      const key = groupPartKey(group, 'assignment', member)
      const revision = await commitOrLose(this.#core, {
        compares: [unchanged(key, assignment.revision)],
        then: [put(groupPartKey(group, 'checkpoint', shard), encodeRecord(checkpoint))],
      })
      return revision instanceof Lost ? revision : { revision }
    }
    return writeGroup(this.#parts, { group, attempt })
  }

  #put(
    request: Omit<JoinRequest, 'idempotency'>,
    known: MemberEntry | undefined,
    more: readonly Operation[],
  ): Promise<number | Lost> {
    const { group, member, lease, weight, capacity, labels, state } = request
    const key = groupPartKey(group, 'member', member)
    const record: MemberRecord = { weight, capacity, labels, state }
    return commitOrLose(this.#core, {
      compares: [
        unchanged(key, known?.revision ?? 0),
        { kind: 'exists', key: groupSpecKey(group), exists: true },
      ],
      then: [put(key, encodeRecord(record), lease), ...more],
    })
  }
}

function alreadyMember({ group, member }: MemberPlace): RegistryError {
  const message = `"${member}" is a member of "${group}" under another lease; wait until that lease has ended, or use another member name.`
  return alreadyExists(message, { group, member })
}

function memberNotFound({ group, member }: MemberPlace): RegistryError {
  const message = `"${member}" is not a member of "${group}" now; check its name.`
  return new RegistryError('member_not_found', message, { details: { group, member } })
}

function membershipLost({ group, member }: MemberPlace): RegistryError {
  const message = `The membership of "${member}" in "${group}" has ended; stop its work, and join again with a new lease.`
  return new RegistryError('lease_lost', message, { details: { group, member } })
}

function notOwner({ member, shard, token }: CheckpointRequest): RegistryError {
  const message = `"${member}" does not have shard "${shard}" with token ${token}; stop the work on it.`
  return new RegistryError('not_holder', message, { details: { member, shard, token } })
}
