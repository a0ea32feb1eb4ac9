/**
 * All instances of the node by service name, for protocols with a request for everything.
 * The answer is a stream that encodes one service at a time, so it is never whole in memory.
 *
 * @module
 */

import { Readable } from 'node:stream'
import {
  SENTINEL_ENV,
  type Instances,
  type ServiceKey,
  type ShownInstance,
} from '../../operations/index.ts'
import { nameAsJson } from './foreign-names.ts'
import { lastChangeOf } from './nanoseconds.ts'

export interface ByName {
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
  const named = new Map<string, ServiceKey[]>()
  for (const { env, service } of instances.list({})) {
    if (env === SENTINEL_ENV) continue
    const keys = named.get(service)
    if (keys) keys.push({ env, service })
    else named.set(service, [{ env, service }])
  }
  return Readable.from(chunks(instances, named, byName))
}

function* chunks(
  instances: Instances,
  named: ReadonlyMap<string, readonly ServiceKey[]>,
  { before, after, encode }: ByName,
): Iterable<string> {
  let separator = `${before}{`
  for (const [name, keys] of named) {
    const parts: string[] = []
    for (const key of keys) {
      const snapshot = instances.snapshot(key)
      const latest = lastChangeOf(snapshot)
      for (const shown of snapshot.instances) parts.push(encode(shown, latest))
    }
    yield `${separator}${nameAsJson(name)}:[${parts.join(',')}]`
    separator = ','
  }
  yield `${named.size === 0 ? separator : ''}}${after}`
}
