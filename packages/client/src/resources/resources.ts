/**
 * The calls for resources.
 *
 * @module
 */

import {
  API_BASE,
  RegistryError,
  type AgentRuleList,
  type BatchAnswer,
  type BatchCheck,
  type NewResource,
  type PlacementAnswer,
  type ReplaceAnswer,
  type Resource,
  type ResourceList,
  type ResourceOperation,
  type ResourceRows,
  type TransferAnswer,
  type TransferBody,
} from '@rollcall/protocol'
import { deletion, unlessAbsent, type Deleted } from '../catalog/absence.ts'
import { type CatalogCalls, type ReadOptions, type WriteOptions } from '../catalog/catalog-calls.ts'
import { everyPage, type PageQuery } from '../http/pages.ts'
import { withQuery } from '../http/paths.ts'

export interface ResourcePlace {
  readonly type: string
  /** The path of a namespace. */
  readonly ns: string
  /** Selects the templates that an inner namespace copies to new namespaces, not its resources. */
  readonly template?: boolean
}

/** A resource in one namespace; without `ns`, in all that have it. */
export interface ResourceAt {
  readonly type: string
  readonly id: string
  readonly ns?: string
  readonly template?: boolean
}

export interface ResourceListQuery extends ReadOptions {
  readonly type: string
  /** For an inner namespace, the list contains all leaves below it. Default: the root. */
  readonly ns?: string
  readonly template?: boolean
  /** Up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

export interface IfRevision extends WriteOptions {
  /** The expected revision, else `revision_conflict`. */
  readonly ifRevision?: number
}

/** Null removes a property. */
export type PropertiesPatch = Readonly<Record<string, string | null>>

/**
 * Resources: maps of strings in namespaces. Every write is atomic. Writes throw
 * `namespace_not_found`, `resource_not_found`, `already_exists` (the primary key is taken),
 * `schema_violation`, `revision_conflict`, `invalid_parent` or `limit_exceeded`.
 */
export class Resources {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  /** Reads one page of a type, sorted by namespace and key. */
  async list(query: ResourceListQuery): Promise<ResourceList> {
    const { type, ns, template, limit, cursor } = query
    const answer = await this.#calls.read(listPath(type), query, {
      query: { ns, template: flagOf(template), limit, cursor },
    })
    return answer.body as ResourceList
  }

  /** Iterates over all resources of a type and fetches pages on demand. */
  async *every(
    query: Omit<ResourceListQuery, 'limit' | 'cursor'>,
  ): AsyncGenerator<Resource, void, undefined> {
    const read = (page: PageQuery) => this.list({ ...query, ...page })
    for await (const page of everyPage(read)) yield* page.resources
  }

  /** Reads a resource: one row for each namespace that has it. */
  async rows(
    { type, id, ns, template }: ResourceAt,
    options: ReadOptions = {},
  ): Promise<readonly Resource[]> {
    const query = { ns, template: flagOf(template) }
    const read = this.#calls.read(rowPath(type, id), options, { query })
    const answer = await unlessAbsent('resource_not_found', read)
    return answer ? rowsOf(answer.body) : []
  }

  /** Reads the rules for the agent of a machine; undefined if they are those of the token `after`. */
  async agentRules(
    hostname: string,
    options: ReadOptions & { readonly after?: string | undefined } = {},
  ): Promise<AgentRuleList | undefined> {
    const query = { hostname, after: options.after }
    const { status, body } = await this.#calls.read(`${API_BASE}/agent-rules`, options, { query })
    if (status === 304) return undefined
    const list = body as AgentRuleList | undefined
    if (Array.isArray(list?.rules)) return list
    throw new RegistryError(
      'internal',
      'The response has no rules. Check that it is from a registry.',
    )
  }

  /** Adds a resource. Its default id is generated. */
  async add(
    place: ResourcePlace,
    resource: NewResource,
    options: WriteOptions = {},
  ): Promise<Resource> {
    const call = { method: 'POST', path: placePath(place), body: resource } as const
    const answer = await this.#calls.write(call, options)
    return answer.body as Resource
  }

  /** Replaces all resources of a type in one namespace. */
  async replace(
    place: ResourcePlace,
    resources: readonly NewResource[],
    options: IfRevision = {},
  ): Promise<ReplaceAnswer> {
    const { ifRevision } = options
    const body = { resources, ...(ifRevision !== undefined && { ifRevision }) }
    const call = { method: 'PUT', path: placePath(place), body } as const
    const answer = await this.#calls.write(call, options)
    return answer.body as ReplaceAnswer
  }

  /** Merges properties, without `ns` in every namespace that has the resource. Returns all rows. */
  async merge(
    at: ResourceAt,
    properties: PropertiesPatch,
    options: IfRevision = {},
  ): Promise<readonly Resource[]> {
    const { ifRevision } = options
    const body = { properties, ...(ifRevision !== undefined && { ifRevision }) }
    const answer = await this.#calls.write({ method: 'PATCH', path: atPath(at), body }, options)
    return rowsOf(answer.body)
  }

  /** Deletes a resource, without `ns` from every namespace that has it. */
  async delete(at: ResourceAt, options: WriteOptions = {}): Promise<Deleted> {
    const write = this.#calls.write({ method: 'DELETE', path: atPath(at) }, options)
    return await deletion('resource_not_found', write)
  }

  /** Applies up to 4,000 operations in order and atomically. `results` has one entry for each. */
  async batch(
    type: string,
    ops: readonly ResourceOperation[],
    options: WriteOptions & { readonly template?: boolean } = {},
  ): Promise<BatchAnswer> {
    const path = withQuery(`${listPath(type)}/batch`, { template: flagOf(options.template) })
    const call = { method: 'POST', path, body: { ops } } as const
    const answer = await this.#calls.write(call, options)
    return answer.body as BatchAnswer
  }

  /** Returns why `batch` would reject each operation, and writes nothing. */
  async check(
    type: string,
    ops: readonly ResourceOperation[],
    { signal }: Pick<ReadOptions, 'signal'> = {},
  ): Promise<BatchCheck['problems']> {
    const path = `${listPath(type)}/check`
    const answer = await this.#calls.repeatable({ method: 'POST', path, body: { ops }, signal })
    return (answer.body as BatchCheck).problems
  }

  /** Returns the leaves in which new machines would be registered, for up to 4,000 hostnames. */
  async placements(
    hostnames: readonly string[],
    { signal }: Pick<ReadOptions, 'signal'> = {},
  ): Promise<PlacementAnswer['namespaces']> {
    const call = { method: 'POST', path: `${API_BASE}/placements`, body: { hostnames } } as const
    const answer = await this.#calls.repeatable({ ...call, signal })
    return (answer.body as PlacementAnswer).namespaces
  }

  /** Moves resources to another namespace; they keep their ids. */
  move(type: string, transfer: TransferBody, options: WriteOptions = {}): Promise<TransferAnswer> {
    return this.#transfer(`${listPath(type)}/move`, transfer, options)
  }

  /** Copies resources to another namespace; the copies get new ids. */
  copy(type: string, transfer: TransferBody, options: WriteOptions = {}): Promise<TransferAnswer> {
    return this.#transfer(`${listPath(type)}/copy`, transfer, options)
  }

  async #transfer(
    path: string,
    body: TransferBody,
    options: WriteOptions,
  ): Promise<TransferAnswer> {
    const answer = await this.#calls.write({ method: 'POST', path, body }, options)
    return answer.body as TransferAnswer
  }
}

function listPath(type: string): string {
  return `${API_BASE}/resources/${encodeURIComponent(type)}`
}

function rowPath(type: string, id: string): string {
  return `${listPath(type)}/${encodeURIComponent(id)}`
}

function placePath({ type, ns, template }: ResourcePlace): string {
  return withQuery(listPath(type), { ns, template: flagOf(template) })
}

function atPath({ type, id, ns, template }: ResourceAt): string {
  return withQuery(rowPath(type, id), { ns, template: flagOf(template) })
}

function flagOf(template: boolean | undefined): '1' | undefined {
  return template === true ? '1' : undefined
}

function rowsOf(body: unknown): readonly Resource[] {
  const rows = body as Resource | ResourceRows
  return 'resources' in rows ? rows.resources : [rows]
}
