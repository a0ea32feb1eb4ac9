/**
 * The calls for namespaces.
 *
 * @module
 */

import {
  API_BASE,
  type Namespace,
  type NamespacePatch,
  type NamespaceTree,
  type NewNamespace,
} from '@rollcall/protocol'
import { deletion, unlessAbsent, type Deleted } from '../catalog/absence.ts'
import { type CatalogCalls, type ReadOptions, type WriteOptions } from '../catalog/catalog-calls.ts'
import { watchNamespace, type NamespaceWatchEvent, type NamespaceWatchQuery } from './ns-watch.ts'
import { pathWithSlashes } from '../http/paths.ts'
import type { WatchOptions } from '../http/reconnecting.ts'

const PATH = `${API_BASE}/namespaces`

export interface NamespaceReadOptions extends ReadOptions {
  /** Levels below the namespace, default 1; 0 for the namespace alone. Up to 10,000 namespaces. */
  readonly depth?: number
}

/**
 * The tree of namespaces. A path such as `product/server` starts below the root; the path of the
 * root is empty.
 */
export class Namespaces {
  readonly #calls: CatalogCalls
  readonly #watchOptions: WatchOptions

  constructor(calls: CatalogCalls, watchOptions: WatchOptions) {
    this.#calls = calls
    this.#watchOptions = watchOptions
  }

  /** Reads a namespace and its descendants; undefined if it does not exist. */
  async get(path: string, options: NamespaceReadOptions = {}): Promise<NamespaceTree | undefined> {
    const query = { depth: options.depth }
    const read = this.#calls.read(pathOf(path), options, { query })
    const answer = await unlessAbsent('namespace_not_found', read)
    return answer?.body as NamespaceTree | undefined
  }

  /**
   * Creates a namespace. Throws `namespace_not_found`, `invalid_parent` (the parent is a leaf) or
   * `already_exists`.
   */
  async create(
    parent: string,
    namespace: NewNamespace,
    options: WriteOptions = {},
  ): Promise<Namespace> {
    const call = { method: 'POST', path: pathOf(parent), body: namespace } as const
    const answer = await this.#calls.write(call, options)
    return answer.body as Namespace
  }

  /**
   * Changes the name, parent, pattern or comment of a namespace. Its descendants move along. Throws
   * `namespace_not_found`, `would_cycle`, `invalid_parent`, `already_exists` or
   * `revision_conflict`.
   */
  async change(
    path: string,
    patch: NamespacePatch,
    options: WriteOptions = {},
  ): Promise<Namespace> {
    const call = { method: 'PATCH', path: pathOf(path), body: patch } as const
    const answer = await this.#calls.write(call, options)
    return answer.body as Namespace
  }

  /** Deletes a namespace. Throws `not_empty` if it contains namespaces or machines. */
  async delete(path: string, options: WriteOptions = {}): Promise<Deleted> {
    const write = this.#calls.write({ method: 'DELETE', path: pathOf(path) }, options)
    return await deletion('namespace_not_found', write)
  }

  /**
   * Watches a namespace and its descendants until `signal` aborts or the client is closed. Yields
   * the existing content, then the changes of each revision, once and in order. Resumes after a
   * lost connection. Throws errors that a retry cannot fix, such as `namespace_not_found`.
   */
  watch(query: NamespaceWatchQuery): AsyncIterable<NamespaceWatchEvent> {
    return watchNamespace(this.#watchOptions, query)
  }
}

function pathOf(path: string): string {
  return path === '' ? PATH : `${PATH}/${pathWithSlashes(path)}`
}
