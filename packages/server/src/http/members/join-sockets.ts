import type { Socket } from 'node:net'

/**
 * Pipes two connections into each other, each direction at the speed of its reader. Each direction
 * ends independently. When one connection is lost, the other is closed.
 */
export function joinSockets(one: Socket, other: Socket): void {
  one.pipe(other).pipe(one)
  closeWith(one, other)
  closeWith(other, one)
}

function closeWith(one: Socket, other: Socket): void {
  // Ignore errors, since `close` follows.
  one.on('error', () => {})
  one.once('close', (hasFailed) => {
    if (hasFailed) other.destroy()
    // Sends the remaining bytes first.
    else other.destroySoon()
  })
}
