/**
 * The calls for resource types.
 *
 * @module
 */

import type { ResourceType, ResourceTypeList, TypeBody } from '@rollcall/protocol'
import {
  deletion,
  unlessAbsent,
  type Deleted,
  type ReadOptions,
  type WriteOptions,
} from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'

/** Resource types, which may require a primary key and a JSON Schema. */
export class ResourceTypes {
  readonly #calls: Calls

  constructor(calls: Calls) {
    this.#calls = calls
  }

  /** Reads one page of the described and built-in types, sorted by name. */
  async list(
    query: ReadOptions & { readonly limit?: number; readonly cursor?: string } = {},
  ): Promise<ResourceTypeList> {
    const { limit, cursor } = query
    return (await this.#calls.read('GET /types', { query: { limit, cursor } }, query)).body
  }

  /** Iterates over all types and fetches pages on demand. */
  every(query: ReadOptions = {}): AsyncGenerator<ResourceType, void, undefined> {
    return everyItem('types', (page) => this.list({ ...query, ...page }))
  }

  /** Reads the description of a type; undefined if it has none. */
  async get(type: string, options: ReadOptions = {}): Promise<ResourceType | undefined> {
    const read = this.#calls.read('GET /types/{type}', { params: { type } }, options)
    return (await unlessAbsent('resource_not_found', read))?.body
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
    const request = { params: { type }, body: description }
    const { status, body } = await this.#calls.write('PUT /types/{type}', request, options)
    return { created: status === 201, described: body }
  }

  /** Deletes the description of a type; its resources stay. */
  async delete(type: string, options: WriteOptions = {}): Promise<Deleted> {
    const write = this.#calls.write('DELETE /types/{type}', { params: { type } }, options)
    return await deletion('resource_not_found', write)
  }
}
