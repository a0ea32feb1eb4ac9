/**
 * Remembers which clients know that an app is empty.
 *
 * Clients ignore an app without instances, and poll again with their previous time, which is older
 * than that of the app. An immediate answer would cause an endless loop. So each client receives the
 * same empty app only once, and then waits for the next change.
 *
 * @module
 */

import { LRUCache } from 'lru-cache'

/** Beyond this number, a client receives the empty app again. */
const REMEMBERED_MAX = 100_000

/** A client and its state. The protocol has nothing else that identifies the sender of a poll. */
export interface PollerState {
  readonly address: string
  readonly hostname: string
  readonly env: string
  readonly zone: string | undefined
  readonly app: string
  /** The time that the client has for the app. */
  readonly since: bigint
}

export class KnownEmpties {
  // With `max`, the cache would allocate all its entries at the start of the node.
  readonly #latest = new LRUCache<string, bigint>({
    maxSize: REMEMBERED_MAX,
    sizeCalculation: () => 1,
  })

  /** Whether the client knows that the app is empty as of `latest`. */
  has(poller: PollerState, latest: bigint): boolean {
    return this.#latest.get(pollerKeyOf(poller)) === latest
  }

  add(poller: PollerState, latest: bigint): void {
    this.#latest.set(pollerKeyOf(poller), latest)
  }
}

function pollerKeyOf({ address, hostname, env, zone = '', app, since }: PollerState): string {
  return [address, hostname, env, zone, app, since].join(' ')
}
