/**
 * The query of a watch.
 *
 * @module
 */

import { LIMITS, Name, Revision, invalidArgument, limitExceeded } from '@rollcall/protocol'
import { Type, type Static } from 'typebox'
import type { ServiceKey } from '../../../operations/index.ts'
import { filteredQuery } from '../../shared/instance-filter.ts'
import { PathSet } from './path-set.ts'
import { PrefixSet } from './prefix-set.ts'

const Prefix = Type.String()
const Path = Type.String()

export const WatchQuery = filteredQuery({
  service: Type.Optional(
    Type.Union([Name, Type.Array(Name)], {
      description: 'The name of a service; repeat it for up to 256 services.',
    }),
  ),
  kv: Type.Optional(
    Type.Union([Prefix, Type.Array(Prefix)], {
      description: 'The prefix of the keys to watch; repeat it for up to 16 prefixes.',
    }),
  ),
  ns: Type.Optional(
    Type.Union([Path, Type.Array(Path)], {
      description: 'The path of a namespace; repeat it for up to 16 namespaces.',
    }),
  ),
  env: Type.Optional(Name),
  after: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description:
        'The id of the last event that the client received; the header Last-Event-ID overrides it.',
    }),
  ),
  from: Type.Optional(
    Type.Integer({
      ...Revision,
      description:
        'The revision of the keys and namespaces that the client has; an event id overrides it.',
    }),
  ),
})
export type WatchQuery = Static<typeof WatchQuery> & { readonly [metadata: string]: unknown }

/** Returns the services without duplicates. Throws `limit_exceeded`. */
export function keysOf({ service = [], env }: WatchQuery, nodeEnv: string): ServiceKey[] {
  const names = [...new Set([service].flat())]
  if (names.length > LIMITS.watchServicesMax) {
    throw limitExceeded('services in one watch', LIMITS.watchServicesMax, names.length)
  }
  return names.map((name) => ({ env: env ?? nodeEnv, service: name }))
}

/** Returns the prefixes; undefined if the watch has no keys. Throws `limit_exceeded`. */
export function prefixesOf({ kv }: WatchQuery): PrefixSet | undefined {
  const prefixes = kv === undefined ? [] : [kv].flat()
  if (prefixes.length > LIMITS.watchPrefixesMax) {
    throw limitExceeded('prefixes in one watch', LIMITS.watchPrefixesMax, prefixes.length)
  }
  return prefixes.length > 0 ? new PrefixSet(prefixes) : undefined
}

/** Returns the paths; undefined if the watch has no namespaces. Throws `limit_exceeded`. */
export function pathsOf({ ns }: WatchQuery): PathSet | undefined {
  const paths = ns === undefined ? [] : [ns].flat()
  if (paths.length > LIMITS.watchPathsMax) {
    throw limitExceeded('namespaces in one watch', LIMITS.watchPathsMax, paths.length)
  }
  return paths.length > 0 ? new PathSet(paths) : undefined
}

/** Throws `invalid_argument` for `from` without keys and namespaces. */
export function checkFrom({ kv, ns, from }: WatchQuery): void {
  if (from === undefined || kv !== undefined || ns !== undefined) return
  const message = '"from" applies to keys and namespaces only; add "kv" or "ns", or omit it.'
  throw invalidArgument(message, { field: 'query' })
}
