/**
 * The calls for searching resources.
 *
 * @module
 */

import {
  formatCondition,
  type SearchAnswer,
  type SearchCondition,
  type SearchHit,
  type SearchMode,
} from '@rollcall/protocol'
import type { ReadOptions } from '../catalog/catalog-calls.ts'
import type { Calls } from '../http/calls.ts'
import { everyItem } from '../http/pages.ts'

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
  /** Up to 1,000, default 100. */
  readonly limit?: number
  readonly cursor?: string
}

/** Reads one page of results. */
export async function search(calls: Calls, query: SearchQuery): Promise<SearchAnswer> {
  const { value, key, mode, type, ns, limit, cursor } = query
  const sought = key === undefined ? { q: value } : { key, value }
  const where = query.where?.map(formatCondition)
  const request = { query: { ...sought, mode, where, type, ns, limit, cursor } }
  return (await calls.read('GET /search', request, query)).body
}

/** Iterates over all results and fetches pages on demand. */
export function everyHit(
  calls: Calls,
  query: Omit<SearchQuery, 'limit' | 'cursor'>,
): AsyncGenerator<SearchHit, void, undefined> {
  return everyItem('hits', (page) => search(calls, { ...query, ...page }))
}
