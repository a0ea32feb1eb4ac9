/**
 * Marks requests that may take longer than others, because they upload a large body and then
 * process it. The server's timeouts apply to connections, so the server checks these marks before
 * it closes a connection.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'

const stages = new WeakMap<Socket, 'uploading' | 'working'>()

/** Allows the upload to take any time, as long as data arrives. */
export function mayUploadLong({ socket }: Pick<IncomingMessage, 'socket'>): void {
  stages.set(socket, 'uploading')
}

/** Allows the answer to take any time, although the connection is idle. */
export function mayWorkLong({ socket }: Pick<IncomingMessage, 'socket'>): void {
  stages.set(socket, 'working')
}

/** Restores the usual limits for the next request on the connection. */
export function isLikeOthers({ socket }: Pick<IncomingMessage, 'socket'>): void {
  stages.delete(socket)
}

export function isUploadingLong(socket: Socket): boolean {
  return stages.has(socket)
}

export function isWorkingLong(socket: Socket): boolean {
  return stages.get(socket) === 'working'
}
