/**
 * One attempt to send a request to an instance, and what its failure says about the instance.
 *
 * @module
 */

import { fieldOf } from '@rollcall/runtime'

/** Methods that may be sent again, to another instance. */
const REPEATABLE = new Set(['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE'])
const REDIRECTS = new Set([301, 302, 303, 307, 308])
const BODY_HEADERS = [
  'content-type',
  'content-length',
  'content-encoding',
  'content-language',
  'content-location',
]
const CREDENTIAL_HEADERS = ['authorization', 'proxy-authorization', 'cookie', 'host']

export type Attempt =
  | { readonly kind: 'answered'; readonly response: Response }
  /**
   * `unsent`: there was no connection. `broken`: the instance may have received the request.
   * `withdrawn`: the caller has cancelled the request, or it is not valid.
   */
  | { readonly kind: 'unsent' | 'broken' | 'timed_out' | 'withdrawn'; readonly error: unknown }

/**
 * Returns the HTTP URL of an instance. `tcp://` counts as HTTP if the instance has no other scheme,
 * because the agent registers `tcp://` for any protocol.
 */
export function httpAddress(addresses: readonly string[]): string | undefined {
  const named = addresses.find((address) => /^https?:/i.test(address))
  if (named !== undefined) return named
  const isPlain = addresses.every((address) => /^tcp:/i.test(address))
  return isPlain ? addresses[0]?.replace(/^tcp/i, 'http') : undefined
}

export function isRepeatable({ method = 'GET' }: RequestInit): boolean {
  return REPEATABLE.has(method.toUpperCase())
}

/**
 * Whether the body is a stream, which rules out a retry: a stream can be read only once, and even a
 * failed connection may have begun to read it.
 */
export function hasStream({ body }: RequestInit): boolean {
  if (typeof body !== 'object' || body === null) return false
  return 'getReader' in body || Symbol.asyncIterator in body
}

/** Sends a request without classifying network failures, since browsers hide their cause. */
export async function plainAttempt(url: string, init: RequestInit): Promise<Attempt> {
  try {
    return { kind: 'answered', response: await fetch(url, init) }
  } catch (error) {
    return { kind: abortOf(init) ?? 'broken', error }
  }
}

/**
 * Sends a request and classifies its failure.
 *
 * If a connection fails after a redirect, `fetch` reports the same error as if the first connection
 * had failed, although the instance has handled the request. So for requests that must not be
 * repeated, this function follows the first redirect itself.
 */
export async function attemptInNode(url: string, init: RequestInit): Promise<Attempt> {
  // A stream or a `Request` cannot be copied for a second request.
  if (hasStream(init) || init instanceof Request) return await plainAttempt(url, init)
  const stopsAtRedirect = !isRepeatable(init) && (init.redirect ?? 'follow') === 'follow'
  let first: Response | undefined
  try {
    first = await fetch(url, stopsAtRedirect ? { ...init, redirect: 'manual' } : init)
    return { kind: 'answered', response: stopsAtRedirect ? await followed(first, init) : first }
  } catch (error) {
    return { kind: abortOf(init) ?? (first ? 'broken' : failureOf(error)), error }
  }
}

function abortOf({ signal }: RequestInit): 'timed_out' | 'withdrawn' | undefined {
  if (signal?.aborted !== true) return undefined
  return fieldOf(signal.reason, 'name') === 'TimeoutError' ? 'timed_out' : 'withdrawn'
}

/**
 * In Node.js, a network error always has a `cause`, and the error for an invalid argument has none.
 */
function failureOf(error: unknown): 'unsent' | 'broken' | 'withdrawn' {
  const cause = fieldOf(error, 'cause')
  if (cause === undefined) return 'withdrawn'
  return isBeforeConnection(cause) ? 'unsent' : 'broken'
}

function isBeforeConnection(cause: unknown): boolean {
  // A name with several addresses has one error for each.
  const errors = fieldOf(cause, 'errors')
  if (Array.isArray(errors)) return errors.every(isBeforeConnection)
  const call = fieldOf(cause, 'syscall')
  if (call === 'connect' || call === 'getaddrinfo') return true
  return fieldOf(cause, 'code') === 'UND_ERR_CONNECT_TIMEOUT'
}

/** Follows a redirect by the rules of `fetch`. Returns any other response unchanged. */
async function followed(response: Response, init: RequestInit): Promise<Response> {
  const { status, url } = response
  const location = response.headers.get('location')
  if (!REDIRECTS.has(status) || location === null) return response
  await response.body?.cancel()
  const target = new URL(location, url)
  if (!/^https?:$/.test(target.protocol)) {
    throw new TypeError(`The request cannot follow the redirect from ${url} to ${location}.`)
  }
  const becomesGet = status === 303 || (status < 303 && init.method?.toUpperCase() === 'POST')
  const headers = new Headers(init.headers)
  if (becomesGet) for (const name of BODY_HEADERS) headers.delete(name)
  if (target.origin !== new URL(url).origin) {
    for (const name of CREDENTIAL_HEADERS) headers.delete(name)
  }
  const next = { ...init, headers, ...(becomesGet && { method: 'GET', body: null }) }
  return Object.defineProperty(await fetch(target, next), 'redirected', { value: true })
}
