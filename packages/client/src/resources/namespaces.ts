/**
 * The calls for namespaces.
 *
 * @module
 */

import type { Namespace, NamespacePatch, NamespaceTree, NewNamespace } from '@rollcall/protocol'
import {
  deletion,
  unlessAbsent,
  type Deleted,
  type ReadOptions,
  type WriteOptions,
} from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { follow, type WatchOptions } from '../http/reconnecting.ts'
import {
  NamespaceEventFeed,
  type NamespaceWatchEvent,
  type NamespaceWatchQuery,
} from './ns-watch.ts'

export interface NamespaceReadOptions extends ReadOptions {
  /**
   * How many levels of descendants to read, default 1. With 0, reads only the namespace itself. A
   * response has up to 10,000 namespaces.
   */
  readonly depth?: number
}

/**
 * The tree of namespaces. A path such as `product/server` starts below the root; the path of the
 * root is empty.
 */
export class Namespaces {
  readonly #calls: Calls
  readonly #watchOptions: WatchOptions

  constructor(calls: Calls, watchOptions: WatchOptions) {
    this.#calls = calls
    this.#watchOptions = watchOptions
  }

  /** Reads a namespace and its descendants; undefined if it does not exist. */
  async get(path: string, options: NamespaceReadOptions = {}): Promise<NamespaceTree | undefined> {
    const request = { params: paramsOf(path), query: { depth: options.depth } }
    const read = this.#calls.read('GET /namespaces/{path}', request, options)
    return (await unlessAbsent('namespace_not_found', read))?.body
  }

  /**
   * Creates a namespace. A parent that is an empty leaf becomes a branch. Throws
   * `namespace_not_found`, `invalid_parent` (the parent is a leaf in use) or `already_exists`.
   */
  async create(
    parent: string,
    namespace: NewNamespace,
    options: WriteOptions = {},
  ): Promise<Namespace> {
    const request = { params: paramsOf(parent), body: namespace }
    return (await this.#calls.write('POST /namespaces/{path}', request, options)).body
  }

  /**
   * Changes the name, parent, pattern or comment of a namespace, or the kind of an empty namespace.
   * Descendants move with the namespace. Throws `namespace_not_found`, `would_cycle`,
   * `invalid_parent`, `already_exists`, `not_empty` or `revision_conflict`.
   */
  async change(
    path: string,
    patch: NamespacePatch,
    options: WriteOptions = {},
  ): Promise<Namespace> {
    const request = { params: paramsOf(path), body: patch }
    return (await this.#calls.write('PATCH /namespaces/{path}', request, options)).body
  }

  /** Deletes a namespace. Throws `not_empty` if it contains namespaces or machines. */
  async delete(path: string, options: WriteOptions = {}): Promise<Deleted> {
    const write = this.#calls.write(
      'DELETE /namespaces/{path}',
      { params: paramsOf(path) },
      options,
    )
    return await deletion('namespace_not_found', write)
  }

  /**
   * Watches a namespace and its descendants until `signal` aborts or the client is closed. Yields
   * the existing content, then the changes of each revision, once and in order. Resumes after a
   * lost connection. Throws errors that a retry cannot fix, such as `namespace_not_found`.
   */
  watch(query: NamespaceWatchQuery): AsyncIterable<NamespaceWatchEvent> {
    return follow(this.#watchOptions, new NamespaceEventFeed(query), query.signal)
  }
}

/** Splits a path into segments. The root has none, which selects the routes at `/namespaces`. */
function paramsOf(path: string): { path: string[] } {
  return { path: path === '' ? [] : path.split('/') }
}
