/**
 * Sends requests about the cluster to any of its members.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { Endpoint } from '../client/endpoint.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import type { Method } from '../client/methods.ts'

/** The timeout of a request, which is longer than an election. */
const ANSWERS_WITHIN_MS = 3_000

/** Sends a request to etcd. Rejects with an `EtcdFailure`. */
export type Ask = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
) => Promise<Response>

export class AnyMember implements Disposable {
  readonly #endpoints: readonly Endpoint[]
  #isClosed = false

  /** `urls` are sockets, in the order in which they are tried. */
  constructor(urls: readonly string[], clock: Clock) {
    this.#endpoints = urls.map((url) => new Endpoint({ url, clock }))
  }

  /**
   * Sends a request, and tries the next member if a member does not respond or cannot serve it.
   * Rejects with an `EtcdFailure`.
   */
  readonly ask: Ask = (method, request) => this.atOne((ask) => ask(method, request))

  /**
   * Runs `act`, whose requests all go to one member. If that member does not respond or cannot serve
   * a request, `act` starts again with the next member.
   */
  async atOne<T>(act: (ask: Ask) => Promise<T>): Promise<T> {
    let last = noMember()
    for (const endpoint of this.#endpoints) {
      if (endpoint.isMissing) continue
      try {
        return await act(this.#askAt(endpoint))
      } catch (error) {
        if (!(error instanceof EtcdFailure) || !error.isPassing) throw error
        last = error
      }
    }
    throw last
  }

  [Symbol.dispose](): void {
    this.#isClosed = true
    for (const endpoint of this.#endpoints) endpoint.close()
  }

  #askAt(endpoint: Endpoint): Ask {
    return (method, request) => {
      // gRPC throws at a call on a closed connection.
      if (this.#isClosed) return Promise.reject(noMember())
      return endpoint.call(method, request, { timeoutMs: ANSWERS_WITHIN_MS })
    }
  }
}

function noMember(): EtcdFailure {
  return new EtcdFailure('no_answer', 'there is no member')
}
