/**
 * The calls for resource types.
 *
 * @module
 */

import {
  API_BASE,
  type ResourceType,
  type ResourceTypeList,
  type TypeBody,
} from '@rollcall/protocol'
import { deletion, unlessAbsent, type Deleted } from '../catalog/absence.ts'
import { type CatalogCalls, type ReadOptions, type WriteOptions } from '../catalog/catalog-calls.ts'
import { everyPage, type PageQuery } from '../http/pages.ts'

const PATH = `${API_BASE}/types`

/** Resource types, which may require a primary key and a JSON Schema. */
export class ResourceTypes {
  readonly #calls: CatalogCalls

  constructor(calls: CatalogCalls) {
    this.#calls = calls
  }

  /** Reads one page of the described and built-in types, sorted by name. */
  async list(
    query: ReadOptions & { readonly limit?: number; readonly cursor?: string } = {},
  ): Promise<ResourceTypeList> {
    const { limit, cursor } = query
    const answer = await this.#calls.read(PATH, query, { query: { limit, cursor } })
    return answer.body as ResourceTypeList
  }

  /** Iterates over all types and fetches pages on demand. */
  async *every(query: ReadOptions = {}): AsyncGenerator<ResourceType, void, undefined> {
    const read = (page: PageQuery) => this.list({ ...query, ...page })
    for await (const page of everyPage(read)) yield* page.types
  }

  /** Reads the description of a type; undefined if it has none. */
  async get(type: string, options: ReadOptions = {}): Promise<ResourceType | undefined> {
    const read = this.#calls.read(pathOf(type), options)
    const answer = await unlessAbsent('resource_not_found', read)
    return answer?.body as ResourceType | undefined
  }

  /**
   * Describes a type. Throws `schema_violation` if an existing resource does not match, and
   * `already_exists` if two have the same primary key.
   */
  async put(
    type: string,
    description: TypeBody,
    options: WriteOptions = {},
  ): Promise<{ readonly created: boolean; readonly described: ResourceType }> {
    const call = { method: 'PUT', path: pathOf(type), body: description } as const
    const answer = await this.#calls.write(call, options)
    return { created: answer.status === 201, described: answer.body as ResourceType }
  }

  /** Deletes the description of a type; its resources stay. */
  async delete(type: string, options: WriteOptions = {}): Promise<Deleted> {
    const write = this.#calls.write({ method: 'DELETE', path: pathOf(type) }, options)
    return await deletion('resource_not_found', write)
  }
}

function pathOf(type: string): string {
  return `${PATH}/${encodeURIComponent(type)}`
}
