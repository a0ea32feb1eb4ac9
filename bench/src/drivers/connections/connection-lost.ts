/**
 * Tells the loss of a connection, after which a real client connects again, from other failures.
 *
 * @module
 */

/** `ECONNREFUSED` is not among them: a server that no longer listens has failed its run. */
const LOST_CODES: ReadonlySet<unknown> = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT'])

/** The server has closed a connection that was in use. */
export class ConnectionLost extends Error {}

export function isConnectionLost(error: unknown): boolean {
  return error instanceof ConnectionLost || LOST_CODES.has((error as NodeJS.ErrnoException).code)
}
