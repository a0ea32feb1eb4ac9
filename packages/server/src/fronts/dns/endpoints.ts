/**
 * The addresses of instances with their encoded records. A change of one instance rebuilds the lists
 * of its service, and finds the records of all others here.
 *
 * @module
 */

import { Memo } from '../../http/memo.ts'
import { splitAddress } from '../shared/host-and-port.ts'
import { fold } from './names.ts'
import {
  encodeRecord,
  hostRecord,
  parseHost,
  targetOf,
  type EncodedRecord,
  type Host,
} from './records.ts'

const ENDPOINTS_MAX = 20_000

export interface Srv {
  readonly priority: number
  readonly weight: number
  readonly domain: string
}

export class Endpoint {
  /** Folded. */
  readonly scheme: string
  readonly host: Host
  /** Equal for endpoints with the same host and port. */
  readonly place: string
  /** A, AAAA or CNAME. */
  readonly record: EncodedRecord
  readonly #port: number
  readonly #ttl: number
  #last: (Srv & EncodedRecord) | undefined

  constructor({ scheme, host, port }: { scheme: string; host: Host; port: number }, ttl: number) {
    this.scheme = fold(scheme)
    this.host = host
    this.place = `${host.text} ${port}`
    this.record = hostRecord(host, ttl)
    this.#port = port
    this.#ttl = ttl
  }

  srvBytes(srv: Srv): Buffer {
    const { priority, weight, domain } = srv
    const last = this.#last
    if (last?.priority === priority && last.weight === weight && last.domain === domain) {
      return last.bytes
    }
    const data = { priority, weight, port: this.#port, target: targetOf(this.host, domain) }
    this.#last = { ...srv, ...encodeRecord({ name: '.', type: 'SRV', ttl: this.#ttl, data }) }
    return this.#last.bytes
  }
}

/** Returns undefined for an address that DNS cannot express. */
export type EndpointOf = (address: string) => Endpoint | undefined

export function createEndpoints(ttl: number): EndpointOf {
  const known = new Memo<Endpoint>(ENDPOINTS_MAX)
  return (address) => {
    const found = known.get(address)
    if (found) return found
    const parts = splitAddress(address)
    const host = parts && parseHost(parts.host)
    return host && known.offer(address, new Endpoint({ ...parts, host }, ttl))
  }
}
