/**
 * Opens and closes the port.
 *
 * @module
 */

import type { Server } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'

/**
 * The maximum number of connections that wait to be accepted. Beyond it, the client's operating
 * system retries after a second. The kernel may impose a lower limit (`net.core.somaxconn`).
 */
export const BACKLOG = 4_096
/** How long a stopping node keeps its port open for connections that keep arriving. */
const ACCEPT_WITHIN_MS = 250

export interface ListenAt {
  readonly host: string
  readonly port: number
}

/** Listens and returns the URL. Throws `unavailable` if the address cannot be used. */
export async function listen(
  app: FastifyInstance,
  { host, port }: ListenAt,
  scheme: 'http' | 'https' = 'http',
): Promise<string> {
  try {
    const url = await app.listen({ host, port, backlog: BACKLOG })
    return url.replace(/^http/, scheme)
  } catch (error) {
    throw listenFailure(error, { host, port }, '--http')
  }
}

/** Explains an error of `listen` that a user can correct with `option`. Returns any other error as it is. */
export function listenFailure(error: unknown, { host, port }: ListenAt, option: string): unknown {
  const reason = REASONS[(error as NodeJS.ErrnoException).code ?? '']
  if (reason === undefined) return error
  const message = `Cannot listen on ${host}:${port}: ${reason} with ${option}.`
  return new RegistryError('unavailable', message, { details: { host, port }, cause: error })
}

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another process uses the port; stop it, or choose another port',
  EADDRNOTAVAIL: 'this machine does not have the address; choose another',
  EACCES: 'permission denied; choose a port above 1023',
  ENOTFOUND: 'the host name does not resolve; choose another',
}

/**
 * Stops accepting requests, answers the pending requests, and closes the remaining connections
 * after `withinMs`.
 */
export async function unlisten(
  app: FastifyInstance,
  clock: Pick<Clock, 'after' | 'monotonicMs'>,
  withinMs: number,
): Promise<void> {
  await acceptWaiting(app.server, clock)
  const cancel = clock.after(withinMs, () => {
    app.server.closeAllConnections()
  })
  await app.close()
  cancel()
}

/**
 * Waits for a turn of the event loop without a new connection. When a port closes, the kernel resets
 * the connections that it has queued, although their clients may have sent a request.
 */
async function acceptWaiting(server: Server, clock: Pick<Clock, 'monotonicMs'>): Promise<void> {
  const untilMs = clock.monotonicMs() + ACCEPT_WITHIN_MS
  let hasAccepted = false
  const onConnection = (): void => {
    hasAccepted = true
  }
  // The current turn may already have polled the port.
  await nextTurn()
  server.on('connection', onConnection)
  do {
    hasAccepted = false
    await nextTurn()
  } while (hasAccepted && clock.monotonicMs() < untilMs)
  server.off('connection', onConnection)
}
