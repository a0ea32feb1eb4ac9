/**
 * Opens and closes the port.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'

/**
 * The maximum number of connections that wait to be accepted. Beyond it, the client's operating
 * system retries after a second. The kernel may impose a lower limit (`net.core.somaxconn`).
 */
export const BACKLOG = 4_096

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
  clock: Clock,
  withinMs: number,
): Promise<void> {
  const cancel = clock.after(withinMs, () => {
    app.server.closeAllConnections()
  })
  await app.close()
  cancel()
}
