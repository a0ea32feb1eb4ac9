/**
 * Sends requests about the cluster to any of its members.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { Endpoint } from '../client/endpoint.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import type { Method } from '../client/methods.ts'
import type { Ask } from './membership.ts'

/** The timeout of a request, which is longer than an election. */
const ANSWERS_WITHIN_MS = 3_000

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
  readonly ask: Ask = async <Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ) => {
    let last = new EtcdFailure('no_answer', 'there is no member')
    for (const endpoint of this.#endpoints) {
      // gRPC throws at a call on a closed connection.
      if (this.#isClosed || endpoint.isMissing) continue
      try {
        return await endpoint.call(method, request, { timeoutMs: ANSWERS_WITHIN_MS })
      } catch (error) {
        if (!(error instanceof EtcdFailure) || !error.isPassing) throw error
        last = error
      }
    }
    throw last
  };

  [Symbol.dispose](): void {
    this.#isClosed = true
    for (const endpoint of this.#endpoints) endpoint.close()
  }
}
