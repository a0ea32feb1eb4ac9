/**
 * The calls for resources, and for searching them.
 *
 * @module
 */

import {
  formatCondition,
  RegistryError,
  type AgentRuleList,
  type BatchAnswer,
  type BatchCheck,
  type NewResource,
  type PlacementAnswer,
  type ReplaceAnswer,
  type Resource,
  type ResourceChangeList,
  type ResourceChangePage,
  type ResourceList,
  type ResourceOperation,
  type ResourceRows,
  type SearchAnswer,
  type SearchCondition,
  type SearchMode,
  type TransferAnswer,
  type TransferBody,
} from '@rollcall/protocol'
import {
  deletion,
  unlessAbsent,
  type Deleted,
  type ReadOptions,
  type WriteOptions,
} from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'
import type { AnswerTo, UrlParts } from '../http/routes.ts'

export interface ResourcePlace {
  readonly type: string
  /** The path of a namespace. */
  readonly ns: string
  /** Selects the templates that an inner namespace copies to new namespaces, not its resources. */
  readonly template?: boolean
}

/** Identifies a resource in one namespace or, without `ns`, in every namespace that has it. */
export interface ResourceAt {
  readonly type: string
  readonly id: string
  readonly ns?: string
  readonly template?: boolean
}

export interface ResourceListQuery extends ReadOptions {
  readonly type: string
  /**
   * The namespace to list. For an inner namespace, the list covers all leaves below it. Default:
   * the root.
   */
  readonly ns?: string
  readonly template?: boolean
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

export interface IfRevision extends WriteOptions {
  /** Requires this revision. Otherwise the write throws `revision_conflict`. */
  readonly ifRevision?: number
}

export interface ChangeOptions extends WriteOptions {
  /**
   * Makes several writes one change in the history, with this id. It has up to 64 letters, digits,
   * dots, hyphens and underscores. Default: each write is a change.
   */
  readonly change?: string
  /** The id of the change that this one undoes, which the history then names. */
  readonly undoes?: string
}

export interface ChangePageQuery extends ReadOptions {
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

export interface ResourceHistoryQuery extends ChangePageQuery {
  /** Default: every type. */
  readonly type?: string
  /** The primary key or the id of a resource, which may be deleted. */
  readonly name?: string
  /** Only the edits in this namespace and its descendants. */
  readonly ns?: string
}

/** Null removes a property. */
export type PropertiesPatch = Readonly<Record<string, string | null>>

/**
 * Resources: maps of strings in namespaces. Every write is atomic. Writes throw
 * `namespace_not_found`, `resource_not_found`, `already_exists` (the primary key is taken),
 * `schema_violation`, `revision_conflict`, `invalid_parent` or `limit_exceeded`.
 */
export class Resources {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads one page of a type, sorted by namespace and key. */
  async list(query: ResourceListQuery): Promise<ResourceList> {
    const { type, ns, template, limit, cursor } = query
    const request = { params: { type }, query: { ns, template: flagOf(template), limit, cursor } }
    return (await this.#calls.read('GET /resources/{type}', request, query)).body
  }

  /** Iterates over all resources of a type and fetches pages on demand. */
  every(
    query: Omit<ResourceListQuery, 'limit' | 'cursor'>,
  ): AsyncGenerator<Resource, void, undefined> {
    return everyItem('resources', (page) => this.list({ ...query, ...page }))
  }

  /** Reads a resource: one row for each namespace that has it. */
  async rows(at: ResourceAt, options: ReadOptions = {}): Promise<readonly Resource[]> {
    const read = this.#calls.read('GET /resources/{type}/{id}', targetOf(at), options)
    const answer = await unlessAbsent('resource_not_found', read)
    return answer ? rowsOf(answer.body) : []
  }

  /**
   * Reads the rules for a machine's agent. Resolves to undefined if the rules have not changed
   * since the token `after`.
   */
  async agentRules(
    hostname: string,
    options: ReadOptions & { readonly after?: string | undefined } = {},
  ): Promise<AgentRuleList | undefined> {
    const query = { hostname, after: options.after }
    const read: Promise<AnswerTo<'GET /agent-rules'>> = this.#calls.read(
      'GET /agent-rules',
      { query },
      options,
    )
    const { status, body } = await read
    if (status === 304) return undefined
    if (Array.isArray(body?.rules)) return body
    throw new RegistryError(
      'internal',
      'The response has no rules. Check that it is from a registry.',
    )
  }

  /** Adds a resource. If it has no id, the registry generates one. */
  async add(
    place: ResourcePlace,
    resource: NewResource,
    options: ChangeOptions = {},
  ): Promise<Resource> {
    const request = { ...urlPartsOf(place), body: resource }
    return (await this.#calls.write('POST /resources/{type}', request, options)).body
  }

  /** Replaces all resources of a type in one namespace. */
  async replace(
    place: ResourcePlace,
    resources: readonly NewResource[],
    options: IfRevision & ChangeOptions = {},
  ): Promise<ReplaceAnswer> {
    const request = { ...urlPartsOf(place), body: { resources, ifRevision: options.ifRevision } }
    return (await this.#calls.write('PUT /resources/{type}', request, options)).body
  }

  /**
   * Merges properties into a resource. Without `ns`, changes the resource in every namespace that
   * has it. Returns all rows.
   */
  async merge(
    at: ResourceAt,
    properties: PropertiesPatch,
    options: IfRevision & ChangeOptions = {},
  ): Promise<readonly Resource[]> {
    const request = { ...targetOf(at), body: { properties, ifRevision: options.ifRevision } }
    return rowsOf((await this.#calls.write('PATCH /resources/{type}/{id}', request, options)).body)
  }

  /** Deletes a resource. Without `ns`, deletes it from every namespace that has it. */
  async delete(at: ResourceAt, options: ChangeOptions = {}): Promise<Deleted> {
    const write = this.#calls.write('DELETE /resources/{type}/{id}', targetOf(at), options)
    return await deletion('resource_not_found', write)
  }

  /** Applies up to 4,000 operations in order and atomically. `results` has one entry for each. */
  async batch(
    type: string,
    ops: readonly ResourceOperation[],
    options: ChangeOptions & { readonly template?: boolean } = {},
  ): Promise<BatchAnswer> {
    const query = { template: flagOf(options.template) }
    const request = { params: { type }, query, body: { ops } }
    return (await this.#calls.write('POST /resources/{type}/batch', request, options)).body
  }

  /** Returns why `batch` would reject each operation, and writes nothing. */
  async check(
    type: string,
    ops: readonly ResourceOperation[],
    { signal }: Pick<ReadOptions, 'signal'> = {},
  ): Promise<BatchCheck['problems']> {
    const request = { params: { type }, body: { ops }, signal }
    return (await this.#calls.send('POST /resources/{type}/check', request)).body.problems
  }

  /** Returns the leaves in which new machines would be registered, for up to 4,000 hostnames. */
  async placements(
    hostnames: readonly string[],
    { signal }: Pick<ReadOptions, 'signal'> = {},
  ): Promise<PlacementAnswer['namespaces']> {
    const request = { body: { hostnames }, signal }
    return (await this.#calls.send('POST /placements', request)).body.namespaces
  }

  /** Moves resources to another namespace; they keep their ids. */
  async move(
    type: string,
    transfer: TransferBody,
    options: ChangeOptions = {},
  ): Promise<TransferAnswer> {
    const request = { params: { type }, body: transfer }
    return (await this.#calls.write('POST /resources/{type}/move', request, options)).body
  }

  /** Copies resources to another namespace; the copies get new ids. */
  async copy(
    type: string,
    transfer: TransferBody,
    options: ChangeOptions = {},
  ): Promise<TransferAnswer> {
    const request = { params: { type }, body: transfer }
    return (await this.#calls.write('POST /resources/{type}/copy', request, options)).body
  }

  /** Reads one page of the changes of resources, newest first, each with its first 10 edits. */
  async history(query: ResourceHistoryQuery = {}): Promise<ResourceChangeList> {
    const { type, name, ns, limit, cursor } = query
    const request = { query: { type, name, ns, limit, cursor } }
    return (await this.#calls.read('GET /resource-changes', request, query)).body
  }

  /** Reads a change with one page of its edits, oldest first. Throws `resource_not_found`. */
  async change(id: string, query: ChangePageQuery = {}): Promise<ResourceChangePage> {
    const request = { params: { id }, query: { limit: query.limit, cursor: query.cursor } }
    return (await this.#calls.read('GET /resource-changes/{id}', request, query)).body
  }

  /** Deletes the edits of a change from the history. Throws `resource_not_found`. */
  async purge(id: string, { signal }: Pick<ReadOptions, 'signal'> = {}): Promise<void> {
    await this.#calls.send('DELETE /resource-changes/{id}', { params: { id }, signal })
  }
}

function urlPartsOf({ type, ns, template }: ResourcePlace): UrlParts<'POST /resources/{type}'> {
  return { params: { type }, query: { ns, template: flagOf(template) } }
}

function targetOf({
  type,
  id,
  ns,
  template,
}: ResourceAt): UrlParts<'DELETE /resources/{type}/{id}'> {
  return { params: { type, id }, query: { ns, template: flagOf(template) } }
}

function flagOf(template: boolean | undefined): '1' | undefined {
  return template === true ? '1' : undefined
}

function rowsOf(rows: Resource | ResourceRows): readonly Resource[] {
  return 'resources' in rows ? rows.resources : [rows]
}

/** Needs `value`, `where`, or both. */
export interface SearchQuery extends ReadOptions {
  readonly value?: string
  /** The property to search; `_id` is the id. Default: all properties and the id. */
  readonly key?: string
  /** Default: `exact`. Regular expressions use the RE2 syntax. */
  readonly mode?: SearchMode
  /** Conditions that must all hold, besides `value`. Nodes before 0.3.0 reject them. */
  readonly where?: readonly SearchCondition[]
  /** Default: every type. */
  readonly type?: string
  /** The namespace to search, with its descendants. Default: the root. */
  readonly ns?: string
  /** The page size: up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

/** Reads one page of the results of a search. */
export async function search(calls: Calls, query: SearchQuery): Promise<SearchAnswer> {
  const { value, key, mode, type, ns, limit, cursor } = query
  const sought = key === undefined ? { q: value } : { key, value }
  const where = query.where?.map(formatCondition)
  const request = { query: { ...sought, mode, where, type, ns, limit, cursor } }
  return (await calls.read('GET /search', request, query)).body
}
