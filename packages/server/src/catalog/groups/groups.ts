/**
 * Worker groups: a group divides shards among its members. `plan.ts` decides which member works on
 * which shard. The coordinator, which also knows the live instances, publishes its plans here.
 *
 * @module
 */

import { checkLimit, RegistryError } from '@rollcall/protocol/errors'
import { chunksOf } from '@rollcall/runtime'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import type { IdempotentWrites, WriteOptions } from '../idempotency/idempotency.ts'
import {
  drainPrefix,
  groupPublicationKey,
  groupPartKey,
  groupPrefix,
  groupSpecKey,
} from '../key-schema.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { commitOrLose, Lost } from '../concurrency/lost-races.ts'
import { revisionConflict } from '../refusals.ts'
import { saveCheckpoint, type CheckpointRequest } from './checkpoints.ts'
import type { Drains } from './drains.ts'
import { FormerOwners } from './former-owners.ts'
import { checkGroupName, encodeSpec } from './group-checks.ts'
import { GroupMembers } from './group-members.ts'
import { ackOf, type GroupSpec, type PublicationRecord } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'
import { groupOf, put, writeGroup, type GroupWriteParts, type SourceCheck } from './group-writes.ts'
import { WorkerReports } from './member-reports.ts'
import { publicationOf, type Publication } from './publication.ts'
import { ShardBudget } from './shard-budget.ts'

/** Checkpoints that one commit deletes. */
const SLICE = 4_000

export interface GroupPut extends WriteOptions, SourceCheck {
  readonly ifRevision?: number | undefined
}

export class Groups {
  readonly members: GroupMembers
  readonly reports: WorkerReports
  readonly budget: ShardBudget
  readonly formerOwners: FormerOwners
  readonly #parts: GroupWriteParts
  readonly #core: CatalogCore

  constructor(core: CatalogCore, idempotent: IdempotentWrites) {
    this.#core = core
    this.#parts = { core, idempotent }
    this.formerOwners = new FormerOwners(core.options.clock)
    this.members = new GroupMembers(this.#parts, this.formerOwners)
    this.reports = new WorkerReports(core, this.members)
    this.budget = new ShardBudget(() => core.tables.groups)
    core.view.replacements.add(() => {
      this.formerOwners.noteView(core.tables)
    })
  }

  /** Throws `group_not_found`. */
  get(name: string): GroupEntry {
    return groupOf(this.#core, name)
  }

  /** Returns the groups sorted by name, starting at `name`. Empty until the first view is built. */
  from(name: string): Iterable<readonly [string, GroupEntry]> {
    return this.#core.view.isBuilt ? this.#core.tables.groups.from(name) : []
  }

  /** Returns a group's drained and disabled members, including absent members. */
  drainsOf(name: string): Drains {
    return this.#core.tables.drains.of(name)
  }

  /**
   * Whether the member can still renew its lease: either the membership is live, or the member was
   * evicted but its lease still exists, because a revocation can fail halfway.
   */
  isRenewable({ members, acks }: GroupEntry, member: string, inc: number): boolean {
    if (members.get(member)?.inc === inc) return true
    const lease = ackOf(acks, member, inc)?.evicted?.lease
    return lease !== undefined && this.#core.tables.leases.get(lease) !== undefined
  }

  /** Calls `listener` after each change of a group in the view. */
  subscribe(name: string, listener: () => void): () => void {
    return this.#core.view.keyFeed.subscribe(groupPrefix(name), listener)
  }

  /** Creates a group or replaces its settings. Rejects with `revision_conflict` or `limit_exceeded`. */
  put(
    name: string,
    spec: GroupSpec,
    { ifRevision, idempotency, checkSource }: GroupPut = {},
  ): Promise<WriteOutcome & { readonly created: boolean }> {
    checkGroupName('group name', name)
    const value = encodeSpec(spec)
    const claims: Disposable[] = []
    const attempt = async (receipt: readonly Operation[]) => {
      const { groups } = this.#core.tables
      const { spec: before, specRevision: actual = 0 } = groups.get(name) ?? {}
      if (before) checkSource?.(before.source)
      if (ifRevision !== undefined && ifRevision !== actual) {
        throw revisionConflict({ key: name, expected: ifRevision, actual })
      }
      const created = actual === 0
      if (created) checkLimit('worker groups', GROUP_LIMITS.groups, groups.size + 1)
      claims.push(this.budget.claim(name, spec.source))
      const first: PublicationRecord = { generation: 0, recent: [], admitted: 0 }
      const key = groupSpecKey(name)
      const revision = await commitOrLose(this.#core, {
        compares: [unchanged(key, actual)],
        then: [
          put(key, value),
          ...(created ? [put(groupPublicationKey(name), encodeJson(first))] : []),
          ...receipt,
        ],
      })
      return revision instanceof Lost ? revision : { revision, created }
    }
    return writeGroup(this.#parts, { group: name, idempotency, attempt }).finally(() => {
      for (const claim of claims) claim[Symbol.dispose]()
    })
  }

  /** Deletes a group. Rejects with `not_empty` if it has members, unless `force` is set. */
  delete(
    name: string,
    { force = false, idempotency }: WriteOptions & { readonly force?: boolean | undefined } = {},
  ): Promise<WriteOutcome> {
    const attempt = async (receipt: readonly Operation[]) => {
      const { members, checkpoints, specRevision } = this.get(name)
      if (members.size > 0 && !force) {
        const noun = members.size === 1 ? 'member; stop it' : 'members; stop them'
        const message = `The worker group "${name}" has ${members.size} ${noun} first, or delete it with force.`
        throw new RegistryError('not_empty', message, { details: { name, members: members.size } })
      }
      await this.#deleteCheckpoints(name, [...checkpoints.keys()])
      const revision = await commitOrLose(this.#core, {
        compares: [unchanged(groupSpecKey(name), specRevision)],
        then: [
          { kind: 'delete_prefix', prefix: groupPrefix(name) },
          { kind: 'delete_prefix', prefix: drainPrefix(name) },
          ...receipt,
        ],
      })
      return revision instanceof Lost ? revision : { revision }
    }
    return writeGroup(this.#parts, { group: name, idempotency, attempt })
  }

  /**
   * Stores data for the next owner of a shard. Rejects with `not_holder` if the member has already
   * released the shard.
   */
  saveCheckpoint(request: CheckpointRequest): Promise<WriteOutcome> {
    return saveCheckpoint(this.#parts, request)
  }

  /** Deletes the checkpoint of a shard, if it has one. An owner of the shard can save a new one. */
  deleteCheckpoint(
    name: string,
    shard: string,
    { idempotency }: WriteOptions = {},
  ): Promise<WriteOutcome> {
    const attempt = async (receipt: readonly Operation[]) => {
      // The checkpoint may have been saved through a node whose view is ahead of this node's.
      await this.#core.readable({ consistency: 'linearizable' })
      const { checkpoints, specRevision } = this.get(name)
      const key = groupPartKey(name, 'checkpoint', shard)
      const deletion: Operation[] = checkpoints.has(shard) ? [{ kind: 'delete', key }] : []
      const revision = await commitOrLose(this.#core, {
        compares: [unchanged(groupSpecKey(name), specRevision)],
        then: [...deletion, ...receipt],
      })
      return revision instanceof Lost ? revision : { revision }
    }
    return writeGroup(this.#parts, { group: name, idempotency, attempt })
  }

  /**
   * Writes the next publication of a group. Resolves to false if another coordinator published
   * first.
   */
  async publish(name: string, publication: Publication): Promise<boolean> {
    const commit = publicationOf(name, this.get(name), publication)
    const { revision, succeeded } = await this.#core.commit(commit)
    await this.#core.waitForView(revision)
    return succeeded
  }

  /**
   * Deletes checkpoints in batches, because one commit cannot delete the checkpoints of all shards.
   */
  async #deleteCheckpoints(name: string, shards: readonly string[]): Promise<void> {
    for (const some of chunksOf(shards, SLICE)) {
      const keys = some.map((shard) => groupPartKey(name, 'checkpoint', shard))
      const then = keys.map((key): Operation => ({ kind: 'delete', key }))
      await this.#core.commit({ compares: [], then })
    }
  }
}
