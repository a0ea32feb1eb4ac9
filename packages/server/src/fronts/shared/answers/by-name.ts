/**
 * Lists all instances on the node by service name, for protocols that can fetch the whole registry.
 * The answer is streamed, so it is never in memory as a whole.
 *
 * @module
 */

import type { Readable } from 'node:stream'
import type { Clock } from '@rollcall/runtime'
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
  /** The text before and after the JSON object that holds the lists. */
  readonly before: string
  readonly after: string
  /** Encodes an instance as JSON. `latest` is when its service last changed, in nanoseconds. */
  readonly encode: (shown: ShownInstance, latest: bigint) => string
}

/**
 * Streams `{name: [instance…]}`. Services of the same name in several envs share a list. Omits the
 * machines of Sentinel clients, whose addresses do not accept the requests of the service.
 */
export function streamByName(instances: Instances, byName: ByName): Readable {
  // List the services before the stream starts, so that an error can still be sent as the answer.
  const services = instances.list({}).withGaps
  return streamOf(byName.clock, piecesOf(instances, services, byName))
}

function* piecesOf(
  instances: Instances,
  services: Iterable<ServiceKey | undefined>,
  { before, after, encode, scope }: ByName,
): Iterable<string> {
  const sentNames = new Set<string>()
  // When the current service last changed, read as its list begins. A later time could cover a
  // change that is missing from the list.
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
  for (const first of services) {
    yield ''
    if (!first || first.env === SENTINEL_ENV || sentNames.has(first.service)) continue
    const name = first.service
    sentNames.add(name)
    const keys = [first, ...instances.elsewhere(first)]
      .filter(({ env }) => env !== SENTINEL_ENV)
      .map(({ env }) => ({ env, service: name }))
    yield `${separator}${nameAsJson(name)}:`
    yield* jsonListPieces(inServices(keys), (shown) => encode(shown, latest))
    separator = ','
  }
  yield `}${after}`
}
