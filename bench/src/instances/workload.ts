/**
 * The names and contents of the instances in all scenarios, for our own drivers and, as Lua, for wrk.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'

export interface Workload {
  /** The start of the name of every service. */
  readonly prefix: string
  /** The number of services, which get instances in turn. */
  readonly services: number
  readonly ttlMs: number
  /** Registers only the address, for small instances. */
  readonly isBare?: boolean
}

const VERSION = '1.4.2'
const REGION = 'eu-west-1'
const COMMIT = '9f8e7d6c5b4a'
const SHARDS = 512

/** Returns the service of instance number `n`. */
export function serviceOf({ prefix, services }: Workload, n: number): string {
  return `${prefix}-${n % services}`
}

export function idOf(n: number): string {
  return `i-${n}`
}

/** Returns the path of instance number `n`. */
export function pathOf(workload: Workload, n: number): string {
  return `${API_BASE}/services/${serviceOf(workload, n)}/instances/${idOf(n)}`
}

/** Returns the registration of instance number `n` as JSON: an address, and three metadata entries unless `bare`. */
export function registrationOf({ ttlMs, isBare = false }: Workload, n: number): string {
  const address = `http://10.0.${Math.floor(n / 250) % 250}.${n % 250}:8080`
  const metadata = `{"region":"${REGION}","shard":"${n % SHARDS}","commit":"${COMMIT}"}`
  const more = isBare ? '' : `"version":"${VERSION}","metadata":${metadata},`
  return `{"addresses":["${address}"],${more}"ttlMs":${ttlMs}}`
}

/** Returns the JSON body that registers `size` instances, starting at number `first`. */
export function registrationsOf(workload: Workload, first: number, size: number): string {
  const instances = Array.from({ length: size }, (_, at) => {
    const names = `"service":"${serviceOf(workload, first + at)}","id":"${idOf(first + at)}"`
    return `{${names},${registrationOf(workload, first + at).slice(1)}`
  })
  return `{"instances":[${instances.join(',')}]}`
}

/** Returns the JSON body that renews `size` instances, starting at number `first`. */
export function batchOf(workload: Workload, first: number, size: number): string {
  const instances = Array.from({ length: size }, (_, at) => ({
    service: serviceOf(workload, first + at),
    id: idOf(first + at),
  }))
  return JSON.stringify({ instances })
}
