/**
 * All instances of the node by service name, for protocols with a request for everything.
 * The answer is a stream, so it is never whole in memory.
 *
 * @module
 */

import type { Readable } from 'node:stream'
import { appendTo, type Clock } from '@rollcall/runtime'
import {
  SENTINEL_ENV,
  type Instances,
  type ServiceKey,
  type ShownInstance,
  type SiteScope,
} from '../../../operations/index.ts'
import { nameAsJson } from '../requests/foreign-names.ts'
import { jsonListPieces, streamOf } from './long-text.ts'
import { lastChangeOf } from '../discovery-instances.ts'

export interface ByName {
  readonly clock: Clock
  readonly scope?: SiteScope
  /** The text before and after the object of lists. */
  readonly before: string
  readonly after: string
  /** JSON of one instance; `latest` is its service's last change, in nanoseconds. */
  readonly encode: (shown: ShownInstance, latest: bigint) => string
}

/**
 * Streams `{name: [instance…]}`. Services of the same name in several envs share a list. Omits the
 * machines of Sentinel clients, whose addresses do not accept the requests of the service.
 */
export function streamByName(instances: Instances, byName: ByName): Readable {
  // Before the stream, so that a refusal can still be the answer.
  const services = instances.list({})
  return streamOf(byName.clock, piecesOf(instances, services, byName))
}

function* piecesOf(
  instances: Instances,
  services: Iterable<ServiceKey>,
  { before, after, encode, scope }: ByName,
): Iterable<string> {
  const named = new Map<string, ServiceKey[]>()
  for (const { env, service } of services) {
    if (env !== SENTINEL_ENV) appendTo(named, service, { env, service })
    yield ''
  }
  // The last change of a service when its list began. A later time could cover a change that the list lacks.
  let latest = 0n
  function* inServices(keys: readonly ServiceKey[]): Iterable<ShownInstance> {
    for (const key of keys) {
      const snapshot = instances.snapshot(key, scope)
      latest = lastChangeOf(snapshot)
      yield* snapshot.instances
    }
  }
  let separator = ''
  yield `${before}{`
  for (const [name, keys] of named) {
    yield `${separator}${nameAsJson(name)}:`
    yield* jsonListPieces(inServices(keys), (shown) => encode(shown, latest))
    separator = ','
  }
  yield `}${after}`
}
