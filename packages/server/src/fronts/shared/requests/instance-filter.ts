/**
 * Filters for the instances of a service: `zone, status, tag, version, metadata.K`, and their order.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { HEADERS } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { effectiveStatus, type ShownInstance } from '../../../operations/index.ts'

const METADATA_PREFIX = 'metadata.'

type FilterQuery = Omit<QueryOf<'GET /services/{service}'>, 'env' | 'after' | 'wait'> & {
  readonly [metadata: string]: unknown
}

interface FactsFilter {
  /** Empty for the filter that matches all facts. */
  readonly key: string
  fits(facts: Pick<ShownInstance['record']['content'], 'tags' | 'version' | 'metadata'>): boolean
}

export interface InstanceFilter {
  /** Identifies the filter in caches; empty for the filter that matches every instance. */
  readonly key: string
  /** The zone whose instances come first. */
  readonly near?: string | undefined
  fits(instance: ShownInstance): boolean
}

const EVERYTHING: InstanceFilter = { key: '', fits: () => true }
/** Caches the filter of each query object. The fast path reuses the object for the same query. */
const filters = new WeakMap<FilterQuery, InstanceFilter>()

/** Reads the filter from a validated query. */
export function instanceFilter(
  query: FilterQuery,
  headers: IncomingHttpHeaders = {},
): InstanceFilter {
  const near = query.near ?? headers[HEADERS.zone]?.toString()
  const known = filters.get(query)
  if (known && known.near === near) return known
  const filter = filterOf(query, near)
  filters.set(query, filter)
  return filter
}

function filterOf(query: FilterQuery, near: string | undefined): InstanceFilter {
  const { zone, status } = query
  const facts = factsFilter(query)
  if (facts.key === '' && (zone ?? status ?? near) === undefined) return EVERYTHING
  return {
    key: JSON.stringify([zone, status, near, facts.key]),
    near,
    fits: ({ zone: own, record }) =>
      (zone === undefined || own === zone) &&
      (status === undefined || effectiveStatus(record) === status) &&
      facts.fits(record.content),
  }
}

/** Reads the filter for tags, version and metadata. Values must match exactly, including case. */
export function factsFilter(query: Pick<FilterQuery, 'tag' | 'version'>): FactsFilter {
  const { version } = query
  const tags = [...new Set(listOf(query.tag))].sort()
  const pairs = Object.entries(query)
    .filter(([name]) => name.startsWith(METADATA_PREFIX))
    .map(([name, value]) => [name.slice(METADATA_PREFIX.length), value] as const)
    .sort(([left], [right]) => (left < right ? -1 : 1))
  const isEmpty = version === undefined && tags.length + pairs.length === 0
  return {
    key: isEmpty ? '' : JSON.stringify([version, tags, pairs]),
    fits: (facts) =>
      (version === undefined || facts.version === version) &&
      tags.every((tag) => facts.tags.includes(tag)) &&
      pairs.every(([name, value]) => facts.metadata[name] === value),
  }
}

/** Returns the values of a parameter that may be repeated. */
export function listOf<T extends string>(given: T | readonly T[] | undefined): readonly T[] {
  return typeof given === 'string' ? [given] : (given ?? [])
}
