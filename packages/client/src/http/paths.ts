/**
 * Builds the paths and queries of the native API.
 *
 * @module
 */

import type { InstanceStatus } from '@rollcall/protocol'

/** An env and a zone. Each defaults to the node's own. */
export interface Where {
  readonly env?: string
  readonly zone?: string
}

/** Identifies an instance. */
export interface InstanceAt extends Where {
  readonly service: string
  readonly id: string
}

/** Selects the instances that match all filters. */
export interface Filters {
  readonly zone?: string
  readonly status?: InstanceStatus
  /** The instance must have all these tags. Nodes before 0.5.0 accept only one tag. */
  readonly tag?: string | readonly string[]
  readonly version?: string
  /** The instance must have all these pairs. */
  readonly metadata?: Readonly<Record<string, string>>
}

type FilterQuery = { readonly [K in Exclude<keyof Filters, 'metadata'>]: Filters[K] }

/** Undefined omits the parameter, a list repeats it. */
type QueryValue = string | number | boolean | readonly string[] | undefined

export type Query = Readonly<Record<string, QueryValue>>

export function withQuery(path: string, query: Query): string {
  const pairs: string[] = []
  for (const name of Object.keys(query)) {
    for (const value of valuesOf(query[name])) {
      pairs.push(`${encodeURIComponent(name)}=${encodeURIComponent(value)}`)
    }
  }
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`
}

/** Formats `waitMs` as the query parameter `wait`. Returns undefined if there is no wait. */
export function waitText(waitMs: number): string | undefined {
  return waitMs > 0 ? `${Math.ceil(waitMs)}ms` : undefined
}

/** Converts filters to query parameters; metadata pairs become `metadata.<key>=<value>`. */
export function filterQuery({ zone, status, tag, version, metadata = {} }: Filters): FilterQuery {
  const pairs = Object.entries(metadata).map(([key, value]) => [`metadata.${key}`, value] as const)
  return { zone, status, tag, version, ...Object.fromEntries(pairs) }
}

function valuesOf(value: QueryValue): readonly string[] {
  if (value === undefined) return []
  return typeof value === 'object' ? value : [String(value)]
}

/**
 * Omits undefined properties, which `exactOptionalPropertyTypes` distinguishes from absent ones.
 */
export function defined({
  env,
  zone,
}: {
  readonly env?: string | undefined
  readonly zone?: string | undefined
}): Where {
  return { ...(env === undefined ? {} : { env }), ...(zone === undefined ? {} : { zone }) }
}
