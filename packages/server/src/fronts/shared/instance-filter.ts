/**
 * Filters for the instances of a service: `zone, status, tag, version, metadata.K`, and their order.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { HEADERS, InstanceStatus, LIMITS, Name } from '@rollcall/protocol'
import { Type, type Static, type TProperties } from 'typebox'
import { effectiveStatus, type ShownInstance } from '../../operations/index.ts'

const FILTER_PROPERTIES = {
  zone: Type.Optional(Name),
  near: Type.Optional(
    Type.String({
      ...Name,
      description:
        'Lists the instances of this zone first. Default: the header X-Rollcall-Zone, or else the site of the node.',
    }),
  ),
  status: Type.Optional(InstanceStatus),
  tag: Type.Optional(Type.String({ minLength: 1, maxLength: LIMITS.tagMaxLength })),
  version: Type.Optional(Type.String({ maxLength: LIMITS.versionMaxLength })),
}
const METADATA_PREFIX = 'metadata.'

/** Returns the schema of a query with these properties and the filters. */
export function filteredQuery<P extends TProperties>(properties: P) {
  return Type.Object(
    { ...FILTER_PROPERTIES, ...properties },
    {
      additionalProperties: false,
      patternProperties: {
        '^metadata\\..+$': {
          type: 'string',
          description: 'Only instances with this value in their metadata.',
        },
      },
    },
  )
}

const FilterQuery = filteredQuery({})
export type FilterQuery = Static<typeof FilterQuery> & { readonly [metadata: string]: unknown }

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
