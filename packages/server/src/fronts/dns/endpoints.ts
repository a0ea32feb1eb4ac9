/**
 * Caches the addresses of instances with their encoded records. When one instance changes, the
 * lists of its service are rebuilt, and the records of all other instances are reused from here.
 *
 * @module
 */

import { Memo } from '../../http/memo.ts'
import type { ListenPlace } from '../../operations/index.ts'
import { fold } from './names.ts'
import {
  encodeRecord,
  hostRecord,
  parseHost,
  targetOf,
  type EncodedRecord,
  type DnsHost,
} from './records.ts'

const ENDPOINTS_MAX = 20_000

export interface Srv {
  readonly priority: number
  readonly weight: number
  readonly domain: string
}

export class EncodedEndpoint {
  /** The scheme, folded with `fold`. */
  readonly scheme: string
  readonly host: DnsHost
  /** Equal for endpoints with the same host and port. */
  readonly place: string
  /** The A, AAAA or CNAME record. */
  readonly record: EncodedRecord
  /** An endpoint without a port has no SRV record. */
  readonly port: number | undefined
  readonly #ttl: number
  #last: (Srv & EncodedRecord) | undefined

  constructor({ scheme, port }: ListenPlace, host: DnsHost, ttl: number) {
    this.scheme = fold(scheme)
    this.host = host
    this.place = `${host.text} ${port}`
    this.record = hostRecord(host, ttl)
    this.port = port
    this.#ttl = ttl
  }

  srvBytes(srv: Srv): Buffer {
    const { priority, weight, domain } = srv
    const last = this.#last
    if (last?.priority === priority && last.weight === weight && last.domain === domain) {
      return last.bytes
    }
    const data = { priority, weight, port: this.port ?? 0, target: targetOf(this.host, domain) }
    this.#last = { ...srv, ...encodeRecord({ name: '.', type: 'SRV', ttl: this.#ttl, data }) }
    return this.#last.bytes
  }
}

/** Returns undefined for a host that DNS cannot express. */
export type EndpointOf = (place: ListenPlace) => EncodedEndpoint | undefined

export function createEndpoints(ttl: number): EndpointOf {
  const known = new Memo<EncodedEndpoint>(ENDPOINTS_MAX)
  return (place) => {
    const key = `${place.scheme} ${place.host} ${place.port}`
    const found = known.get(key)
    if (found) return found
    const host = parseHost(place.host)
    return host && known.offer(key, new EncodedEndpoint(place, host, ttl))
  }
}
