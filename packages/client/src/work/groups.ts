/**
 * The calls for worker groups. `work` combines the calls that a member needs.
 *
 * @module
 */

import {
  HEADERS,
  type AssignmentView,
  type GroupList,
  type GroupSettings,
  type GroupSummary,
  type GroupView,
  type JoinedMember,
  type MemberBody,
  type MemberPatch,
  type ReportBody,
  type ShardList,
  type ShardView,
} from '@rollcall/protocol'
import { revisionOf, type ReadOptions, type WriteOptions } from '../catalog/catalog-calls.ts'
import { base64Of, fromBase64, type Value } from '../catalog/values.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'
import { waitText } from '../http/paths.ts'

export interface GroupListQuery extends ReadOptions {
  /** Only groups whose name starts with this. */
  readonly prefix?: string
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

export interface ShardListQuery extends Omit<GroupListQuery, 'prefix'> {
  /** Only shards on which no member works. */
  readonly unassigned?: boolean
}

export interface AssignmentQuery {
  /** The last generation that the member has received. */
  readonly after?: number
  /** How long to wait for a later generation, up to 5 min. Default: no waiting. */
  readonly waitMs?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface Checkpoint {
  readonly shard: string
  /** The token of the shard in the last assignment. */
  readonly token: number
  /** Up to 64 KiB. */
  readonly data: Value
  /**
   * A number that increases with each checkpoint of the same token, so that a delayed request does
   * not overwrite a newer checkpoint.
   */
  readonly sequence?: number
}

/** Identifies a member by the group's name and the member's name. */
export type MemberAt = Pick<JoinedMember, 'group' | 'member'>

/** Worker groups, which divide shards among their members. */
export class Groups {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /**
   * Creates a group, or replaces its settings. Throws `revision_conflict` if the settings do not
   * have the revision `ifRevision`, or if `ifRevision` is 0 and the group exists.
   */
  async put(
    name: string,
    settings: GroupSettings,
    { ifRevision, ...options }: WriteOptions & { readonly ifRevision?: number } = {},
  ): Promise<GroupView> {
    const request = { params: { name }, query: { ifRevision }, body: settings }
    return (await this.#calls.write('PUT /groups/{name}', request, options)).body
  }

  /** Reads a group with its members. Throws `group_not_found`. */
  async get(name: string, options: ReadOptions = {}): Promise<GroupView> {
    return (await this.#calls.read('GET /groups/{name}', { params: { name } }, options)).body
  }

  /** Reads one page of the groups, sorted by name. */
  async list(query: GroupListQuery = {}): Promise<GroupList> {
    const { prefix, limit, cursor } = query
    return (await this.#calls.read('GET /groups', { query: { prefix, limit, cursor } }, query)).body
  }

  /** Iterates over all groups, and fetches pages on demand. */
  every(
    query: Omit<GroupListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<GroupSummary, void, undefined> {
    return everyItem('groups', (page) => this.list({ ...query, ...page }))
  }

  /** Deletes a group. Throws `not_empty` if it has members, unless `force` is set. */
  async delete(
    name: string,
    { force = false, ...options }: WriteOptions & { readonly force?: boolean } = {},
  ): Promise<void> {
    const query = { force: force ? 'true' : undefined } as const
    await this.#calls.write('DELETE /groups/{name}', { params: { name }, query }, options)
  }

  /** Reads one page of the shards of a group, sorted by id. */
  async shards(name: string, query: ShardListQuery = {}): Promise<ShardList> {
    const { unassigned = false, limit, cursor } = query
    const filter = { unassigned: unassigned ? 'true' : undefined, limit, cursor } as const
    const request = { params: { name }, query: filter }
    return (await this.#calls.read('GET /groups/{name}/shards', request, query)).body
  }

  /** Iterates over all shards of a group, and fetches pages on demand. */
  everyShard(
    name: string,
    query: Omit<ShardListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<ShardView, void, undefined> {
    return everyItem('shards', (page) => this.shards(name, { ...query, ...page }))
  }

  /** Joins a group. Throws `already_exists` if the member is present under another lease. */
  async join(at: MemberAt, body: MemberBody, options: WriteOptions = {}): Promise<JoinedMember> {
    const request = { params: paramsOf(at), body }
    return (await this.#calls.write('PUT /groups/{name}/members/{member}', request, options)).body
  }

  /**
   * Changes a member from outside its process, for example to drain it. Throws `member_not_found`.
   */
  async edit(at: MemberAt, patch: MemberPatch, options: WriteOptions = {}): Promise<void> {
    const request = { params: paramsOf(at), body: patch }
    await this.#calls.write('PATCH /groups/{name}/members/{member}', request, options)
  }

  /**
   * Leaves a group. Stop the work first, because other members get the shards immediately. If
   * `returns` is true, the shards instead wait for the member during the group's grace period. If
   * `returns` is false, the group forgets that the member was drained.
   */
  async leave(
    joined: JoinedMember,
    { returns, ...options }: { readonly returns?: boolean; readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const flag = returns === undefined ? undefined : (`${returns}` as const)
    const query = { inc: joined.inc, returns: flag }
    const request = { params: paramsOf(joined), query, ...options }
    await this.#calls.send('DELETE /groups/{name}/members/{member}', request)
  }

  /**
   * Reads the shards that are assigned to a member. Resolves to undefined if there is no generation
   * later than `after`. Throws `lease_lost`.
   */
  async assignment(
    joined: JoinedMember,
    { after, waitMs = 0, signal }: AssignmentQuery = {},
  ): Promise<AssignmentView | undefined> {
    const query = { inc: joined.inc, after, wait: waitText(waitMs) }
    const request = { params: paramsOf(joined), query, waitMs, signal }
    const answer = await this.#calls.send('GET /groups/{name}/members/{member}/assignment', request)
    return answer.status === 304 ? undefined : answer.body
  }

  /** Confirms that the member has stopped all shards that this generation does not assign to it. */
  async acknowledge(
    joined: JoinedMember,
    generation: number,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const request = { params: paramsOf(joined), body: { inc: joined.inc, generation }, ...options }
    await this.#calls.send('POST /groups/{name}/members/{member}/ack', request)
  }

  /** Releases single shards, announces a stop, and says which shards fail. Throws `lease_lost`. */
  async report(
    joined: JoinedMember,
    report: Omit<ReportBody, 'inc'>,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const request = { params: paramsOf(joined), body: { ...report, inc: joined.inc }, ...options }
    await this.#calls.send('PUT /groups/{name}/members/{member}/report', request)
  }

  /** Stores data for the next owner of a shard, and returns the revision. Throws `not_holder`. */
  async saveCheckpoint(
    { group, member, inc }: JoinedMember,
    { shard, token, data, sequence }: Checkpoint,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<number> {
    const answer = await this.#calls.send('PUT /groups/{name}/shards/{shard}/checkpoint', {
      params: { name: group, shard },
      body: { member, inc, token, dataBase64: base64Of(data) },
      ...(sequence !== undefined && { headers: { [HEADERS.sequence]: String(sequence) } }),
      ...options,
    })
    return revisionOf(answer)
  }

  /** Reads what an owner of a shard has stored; undefined if there is nothing. */
  async checkpoint(
    group: string,
    shard: string,
    options: ReadOptions = {},
  ): Promise<Uint8Array | undefined> {
    const line = 'GET /groups/{name}/shards/{shard}/checkpoint'
    const answer = await this.#calls.read(line, { params: { name: group, shard } }, options)
    return answer.status === 204 ? undefined : fromBase64(answer.body.dataBase64)
  }

  /** Deletes the checkpoint of a shard, if it has one. A current owner can save a new one. */
  async deleteCheckpoint(group: string, shard: string, options: WriteOptions = {}): Promise<void> {
    const line = 'DELETE /groups/{name}/shards/{shard}/checkpoint'
    await this.#calls.write(line, { params: { name: group, shard } }, options)
  }
}

function paramsOf({ group, member }: MemberAt): { name: string; member: string } {
  return { name: group, member }
}
