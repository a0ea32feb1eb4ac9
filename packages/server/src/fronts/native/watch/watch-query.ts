/**
 * The query of a watch.
 *
 * @module
 */

import { LIMITS, invalidArgument, limitExceeded } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { ServiceKey } from '../../../operations/index.ts'
import { PathSet } from './path-set.ts'
import { PrefixSet } from './prefix-set.ts'

export type WatchQuery = QueryOf<'GET /watch'>

/** Returns the services without duplicates. Throws `limit_exceeded`. */
export function keysOf({ service = [], env }: WatchQuery, nodeEnv: string): ServiceKey[] {
  const names = [...new Set([service].flat())]
  if (names.length > LIMITS.watchServicesMax) {
    throw limitExceeded('services in one watch', LIMITS.watchServicesMax, names.length)
  }
  return names.map((name) => ({ env: env ?? nodeEnv, service: name }))
}

/** Returns the prefixes and keys; undefined if the watch has none. Throws `limit_exceeded`. */
export function prefixesOf({ kv = [], key = [] }: WatchQuery): PrefixSet | undefined {
  const [prefixes, keys] = [[kv].flat(), [key].flat()]
  const count = prefixes.length + keys.length
  if (count > LIMITS.watchPrefixesMax) {
    throw limitExceeded('prefixes in one watch', LIMITS.watchPrefixesMax, count)
  }
  return count > 0 ? new PrefixSet(prefixes, keys) : undefined
}

/** Returns the paths; undefined if the watch has no namespaces. Throws `limit_exceeded`. */
export function pathsOf({ ns }: WatchQuery): PathSet | undefined {
  const paths = ns === undefined ? [] : [ns].flat().map((path) => path.normalize())
  if (paths.length > LIMITS.watchPathsMax) {
    throw limitExceeded('namespaces in one watch', LIMITS.watchPathsMax, paths.length)
  }
  return paths.length > 0 ? new PathSet(paths) : undefined
}

/** Throws `invalid_argument` for `from` without keys and namespaces. */
export function checkFrom({ key, kv, ns, from }: WatchQuery): void {
  if (from === undefined || (key ?? kv ?? ns) !== undefined) return
  const message = '"from" applies to keys and namespaces only; add "key", "kv" or "ns", or omit it.'
  throw invalidArgument(message, { field: 'query' })
}
