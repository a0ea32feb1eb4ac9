/**
 * Filters for the instances of a service: `zone, status, tag, version, metadata.K`, and their order.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { HEADERS } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { effectiveStatus, type ShownInstance } from '../../../operations/index.ts'

export const METADATA_PREFIX = 'metadata.'

type FilterQuery = Omit<QueryOf<'GET /services/{service}'>, 'env' | 'after' | 'wait'> & {
  readonly [metadata: string]: unknown
}

export interface InstanceFilter {
  /** Identifies the filter in caches; empty for the filter that matches every instance. */
  readonly key: string
  /** The zone whose instances come first. */
  readonly near?: string | undefined
  fits(instance: ShownInstance): boolean
}

const EVERYTHING: InstanceFilter = { key: '', fits: () => true }
/** The fast path passes the same object for the same query. */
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
  const { zone, status, tag, version } = query
  const pairs = Object.entries(query)
    .filter(([name]) => name.startsWith(METADATA_PREFIX))
    .map(([name, value]): [string, string] => [name.slice(METADATA_PREFIX.length), String(value)])
    .sort(([left], [right]) => (left < right ? -1 : 1))
  const wanted = [zone, status, tag, version, near]
  if (pairs.length === 0 && wanted.every((value) => value === undefined)) return EVERYTHING
  return {
    key: JSON.stringify([wanted.map((value) => value ?? null), pairs]),
    near,
    fits: ({ zone: own, record }) => {
      const { content } = record
      return (
        (zone === undefined || own === zone) &&
        (status === undefined || effectiveStatus(record) === status) &&
        (tag === undefined || content.tags.includes(tag)) &&
        (version === undefined || content.version === version) &&
        pairs.every(([name, value]) => content.metadata[name] === value)
      )
    },
  }
}
