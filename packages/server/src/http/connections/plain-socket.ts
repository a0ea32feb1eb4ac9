/**
 * Finds the socket of the port behind a TLS connection.
 *
 * @module
 */

import type { Socket } from 'node:net'

/** Returns the socket that the port has accepted: the given one, or the one around its TLS. */
export function plainOf(socket: Socket & { readonly _parent?: Socket | null }): Socket {
  return socket._parent ?? socket
}

/** A closed connection has no address, unless its `remoteAddress` was read while it was open. */
export function addressOf(socket: Socket): string | undefined {
  return socket.remoteAddress ?? plainOf(socket).remoteAddress
}
