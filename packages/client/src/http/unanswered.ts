/**
 * Errors for requests without a response.
 *
 * @module
 */

import { isRegistryError, RegistryError } from '@rollcall/protocol'
import { isError, reasonOf } from '@rollcall/runtime'
import { hasReachedNode } from './problems.ts'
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

/**
 * Converts the failure of a request to `unavailable`. An abort reason or the error for an invalid
 * request is returned unchanged.
 */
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

/** Returns the advice for a failure that waiting will not fix, such as a TLS failure. */
export function adviceIn({ details: { advice } }: RegistryError): string | undefined {
  return typeof advice === 'string' ? advice : undefined
}

/**
 * Returns the error response of a single server, or an `unavailable` error that names all servers.
 * If nodes have answered, the message begins with their reasons.
 */
export function noServer(failures: readonly Failure[]): RegistryError {
  const [first] = failures
  if (failures.length === 1 && first && first.error.cause === undefined) return first.error
  const tried = failures
    .map(({ server, error }) => `${server.url} (${outcomeOf(error)})`)
    .join(', ')
  const causes = failures.map(({ error }) => error)
  const refusals = failures.filter(({ error }) => hasReachedNode(error))
  const summary =
    refusals.length === 0
      ? `No registry server answered; tried ${tried}.`
      : `${reasonsOf(refusals)} Tried ${tried}.`
  const advice = causes.map(adviceIn).find((one) => one !== undefined)
  const message = advice ? `${summary} ${advice}` : summary
  const servers = failures.map(({ server }) => server.url)
  return new RegistryError('unavailable', message, {
    cause: causes.length === 1 ? causes[0] : new AggregateError(causes, message),
    details: { servers, ...(advice && { advice }) },
  })
}

/** Joins the distinct error messages. If there are several, each is prefixed with a node's URL. */
function reasonsOf(refusals: readonly Failure[]): string {
  const senders = new Map(refusals.map(({ server, error }) => [error.message, server]))
  return [...senders]
    .map(([message, { url }]) => (senders.size === 1 ? message : `${url}: ${message}`))
    .join(' ')
}

/** Returns how the attempt at one server ended, in a word or two. */
function outcomeOf(error: RegistryError): string {
  if (error.cause !== undefined || hasReachedNode(error)) return shortReason(error)
  // Without a cause, a proxy has answered in place of a node, or the time has run out.
  const { status } = error.details
  return typeof status === 'number' ? `HTTP ${status}` : 'timeout'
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
