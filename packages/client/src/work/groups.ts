/**
 * The calls for worker groups. `work` combines those of a member.
 *
 * @module
 */

import {
  API_BASE,
  HEADERS,
  type AssignmentView,
  type CheckpointView,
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
import {
  revisionOf,
  type CatalogCalls,
  type ReadOptions,
  type WriteOptions,
} from '../catalog/catalog-calls.ts'
import { everyPage, type PageQuery } from '../http/pages.ts'
import { withQuery } from '../http/paths.ts'
import { base64Of, fromBase64, type Value } from '../catalog/values.ts'

const PATH = `${API_BASE}/groups`

export interface GroupListQuery extends ReadOptions {
  /** Only groups whose name starts with this. */
  readonly prefix?: string
  /** Up to 1,000, default 100. */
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
  /** How long to wait for a later one, up to 5 min. Default: not at all. */
  readonly waitMs?: number
  /** Aborts the call, which then throws the signal's reason. */
  readonly signal?: AbortSignal
}

export interface Checkpoint {
  readonly shard: string
  /** That of the shard in the last assignment. */
  readonly token: number
  /** Up to 64 KiB. */
  readonly data: Value
  /** Greater with each checkpoint of one token, so that a late request overwrites no later one. */
  readonly sequence?: number
}

/** A member of a group, by their names. */
export type MemberAt = Pick<JoinedMember, 'group' | 'member'>

/** Worker groups, which divide shards among their members. */
export class Groups {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  /**
   * Creates a group, or replaces its settings. Throws `revision_conflict` if the settings do not
   * have the revision `ifRevision`; 0: if the group exists.
   */
  async put(
    name: string,
    settings: GroupSettings,
    { ifRevision, ...options }: WriteOptions & { readonly ifRevision?: number } = {},
  ): Promise<GroupView> {
    const path = withQuery(pathOf(name), { ifRevision })
    const answer = await this.#calls.write({ method: 'PUT', path, body: settings }, options)
    return answer.body as GroupView
  }

  /** Reads a group with its members. Throws `group_not_found`. */
  async get(name: string, options: ReadOptions = {}): Promise<GroupView> {
    return (await this.#calls.read(pathOf(name), options)).body as GroupView
  }

  /** Reads one page of the groups, by name. */
  async list(query: GroupListQuery = {}): Promise<GroupList> {
    const { prefix, limit, cursor } = query
    return (await this.#calls.read(PATH, query, { query: { prefix, limit, cursor } }))
      .body as GroupList
  }

  /** Iterates over all groups, and fetches pages on demand. */
  async *every(
    query: Omit<GroupListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<GroupSummary, void, undefined> {
    const read = (page: PageQuery) => this.list({ ...query, ...page })
    for await (const page of everyPage(read)) yield* page.groups
  }

  /** Deletes a group. Throws `not_empty` if it has members, unless `force` is set. */
  async delete(
    name: string,
    { force = false, ...options }: WriteOptions & { readonly force?: boolean } = {},
  ): Promise<void> {
    const path = withQuery(pathOf(name), { force: force ? 'true' : undefined })
    await this.#calls.write({ method: 'DELETE', path }, options)
  }

  /** Reads one page of the shards of a group, by id. */
  async shards(name: string, query: ShardListQuery = {}): Promise<ShardList> {
    const { unassigned = false, limit, cursor } = query
    const filter = { unassigned: unassigned ? 'true' : undefined, limit, cursor }
    const answer = await this.#calls.read(`${pathOf(name)}/shards`, query, { query: filter })
    return answer.body as ShardList
  }

  /** Iterates over all shards of a group, and fetches pages on demand. */
  async *everyShard(
    name: string,
    query: Omit<ShardListQuery, 'limit' | 'cursor'> = {},
  ): AsyncGenerator<ShardView, void, undefined> {
    const read = (page: PageQuery) => this.shards(name, { ...query, ...page })
    for await (const page of everyPage(read)) yield* page.shards
  }

  /** Joins a group. Throws `already_exists` if the member is present under another lease. */
  async join(at: MemberAt, body: MemberBody, options: WriteOptions = {}): Promise<JoinedMember> {
    const call = { method: 'PUT', path: memberPath(at), body } as const
    return (await this.#calls.write(call, options)).body as JoinedMember
  }

  /** Changes a member without its help, for example to drain it. Throws `member_not_found`. */
  async edit(at: MemberAt, patch: MemberPatch, options: WriteOptions = {}): Promise<void> {
    const call = { method: 'PATCH', path: memberPath(at), body: patch } as const
    await this.#calls.write(call, options)
  }

  /**
   * Leaves a group. Stop the work before: others get the shards at once. If the member `returns`,
   * they wait for the grace of the group; with `false`, its drain is forgotten.
   */
  async leave(
    joined: JoinedMember,
    { returns, ...options }: { readonly returns?: boolean; readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const path = withQuery(memberPath(joined), { inc: joined.inc, returns: returns?.toString() })
    await this.#calls.repeatable({ method: 'DELETE', path, ...options })
  }

  /** Reads the shards of a member; undefined if nothing is later than `after`. Throws `lease_lost`. */
  async assignment(
    joined: JoinedMember,
    { after, waitMs = 0, signal }: AssignmentQuery = {},
  ): Promise<AssignmentView | undefined> {
    const path = withQuery(`${memberPath(joined)}/assignment`, {
      inc: joined.inc,
      after,
      wait: waitMs > 0 ? `${Math.ceil(waitMs)}ms` : undefined,
    })
    const answer = await this.#calls.repeatable({ method: 'GET', path, waitMs, signal })
    return answer.status === 304 ? undefined : (answer.body as AssignmentView)
  }

  /** Confirms that the member has stopped all shards that are not in a generation. */
  async acknowledge(
    joined: JoinedMember,
    generation: number,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const body = { inc: joined.inc, generation }
    const path = `${memberPath(joined)}/ack`
    await this.#calls.repeatable({ method: 'POST', path, body, ...options })
  }

  /** Releases single shards, announces a stop, and says which shards fail. Throws `lease_lost`. */
  async report(
    joined: JoinedMember,
    report: Omit<ReportBody, 'inc'>,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const [path, body] = [`${memberPath(joined)}/report`, { ...report, inc: joined.inc }]
    await this.#calls.repeatable({ method: 'PUT', path, body, ...options })
  }

  /** Stores data for the next owner of a shard, and returns the revision. Throws `not_holder`. */
  async saveCheckpoint(
    { group, member, inc }: JoinedMember,
    { shard, token, data, sequence }: Checkpoint,
    options: { readonly signal?: AbortSignal } = {},
  ): Promise<number> {
    const answer = await this.#calls.repeatable({
      method: 'PUT',
      path: checkpointPath(group, shard),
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
    const answer = await this.#calls.read(checkpointPath(group, shard), options)
    if (answer.status === 204) return undefined
    return fromBase64((answer.body as CheckpointView).dataBase64)
  }
}

function pathOf(name: string): string {
  return `${PATH}/${encodeURIComponent(name)}`
}

function memberPath({ group, member }: MemberAt): string {
  return `${pathOf(group)}/members/${encodeURIComponent(member)}`
}

function checkpointPath(group: string, shard: string): string {
  return `${pathOf(group)}/shards/${encodeURIComponent(shard)}/checkpoint`
}
