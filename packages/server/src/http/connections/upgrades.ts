/**
 * Upgrades of HTTP connections to other protocols between nodes.
 *
 * @module
 */

import { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'

/** Accepts connections of other nodes from the HTTP server. */
export interface PeerAcceptor {
  /** The path of its upgrades. */
  readonly path: string
  /** Takes over a connection after an upgrade request to `path`. */
  accept(request: IncomingMessage, socket: Duplex, head: Buffer): void
  /** Rejects new connections and closes the accepted ones. */
  close(): void
  /** Closes the connections immediately. */
  cutOff(): void
}

/**
 * Returns a request class that supports upgrades only at the given paths. Other clients offer
 * upgrades too: Java's client offers HTTP/2 with the first request of each connection, even with a
 * body. The server must ignore such an offer and answer the request.
 */
export function upgradesOnlyAt(paths: ReadonlySet<string>): typeof IncomingMessage {
  return class extends IncomingMessage {
    declare private asked: boolean

    /** The parser sets this if a request offers an upgrade, and reads it to decide. */
    get upgrade(): boolean {
      return this.asked && (paths.has(this.url ?? '') || this.method === 'CONNECT')
    }

    set upgrade(asked: boolean | null) {
      this.asked = asked === true
    }
  }
}
