/**
 * Finds the plain TCP socket underneath a TLS connection.
 *
 * @module
 */

import type { Socket } from 'node:net'

/**
 * Returns the socket that the port accepted: the given socket, or the TCP socket underneath it if
 * it is a TLS socket.
 */
export function plainOf(socket: Socket & { readonly _parent?: Socket | null }): Socket {
  return socket._parent ?? socket
}

/**
 * Returns the remote address of a connection. A closed socket has no address, unless its
 * `remoteAddress` was read while it was open.
 */
export function addressOf(socket: Socket): string | undefined {
  return socket.remoteAddress ?? plainOf(socket).remoteAddress
}
