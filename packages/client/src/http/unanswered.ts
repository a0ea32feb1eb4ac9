/**
 * Errors for requests without a response.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { isError, reasonOf } from '@rollcall/runtime'
import { isRegistryError } from './problems.ts'
import type { Sender } from './sender.ts'
import type { Server } from './servers.ts'

/** With these codes, the connection failed before the request was sent. */
const NEVER_SENT: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'UND_ERR_CONNECT_TIMEOUT',
])

/** undici's code for a bug in the request. */
const INVALID_REQUEST = 'UND_ERR_INVALID_ARG'

/** The failure of one server. */
export interface Failure {
  readonly server: Server
  readonly error: RegistryError
}

/** Passes on aborts and bugs; any other failure means that the server is unavailable. */
export function unreachable(
  { server, error }: { readonly server: Server; readonly error: unknown },
  signal: AbortSignal,
  sender: Sender,
): Error {
  if (signal.aborted) return reasonOf(signal)
  const reason = shortReason(error)
  if (isError(error) && reason === INVALID_REQUEST) return error
  const { advice, isUnsent = NEVER_SENT.has(reason) } =
    sender.adviceOf?.(server, reason, error) ?? {}
  return new RegistryError('unavailable', `${server.url} failed: ${reason}.`, {
    cause: error,
    details: {
      server: server.url,
      ...(!isUnsent && { mayBeDone: true }),
      ...(advice !== undefined && { advice }),
    },
  })
}

/** Returns what to do about a failure that waiting will not fix, such as one of TLS. */
export function adviceIn({ details: { advice } }: RegistryError): string | undefined {
  return typeof advice === 'string' ? advice : undefined
}

/** Returns the error response of a single server, or one `unavailable` that names all servers. */
export function noServer(failures: readonly Failure[]): RegistryError {
  const [first] = failures
  if (failures.length === 1 && first && first.error.cause === undefined) return first.error
  const tried = failures.map(({ server, error }) => `${server.url} (${shortReason(error)})`)
  const causes = failures.map(({ error }) => error)
  const advice = causes.map(adviceIn).find((one) => one !== undefined)
  const message = `No registry server answered; tried ${tried.join(', ')}.${advice ? ` ${advice}` : ''}`
  return new RegistryError('unavailable', message, {
    cause: causes.length === 1 ? causes[0] : new AggregateError(causes, message),
    details: { servers: failures.map(({ server }) => server.url), ...(advice && { advice }) },
  })
}

/** Returns the code of the root cause, or its message. */
export function shortReason(error: unknown): string {
  if (!isError(error)) return String(error)
  const { cause } = error
  // The `fetch` of Node.js wraps the reason in a `TypeError`.
  const isWrapped = isRegistryError(error) || error.name === 'TypeError'
  if (isWrapped && cause !== undefined) return shortReason(cause)
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message
}
