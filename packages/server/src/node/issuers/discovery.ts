/**
 * Asks an issuer for its discovery document and its keys. It follows no redirect.
 *
 * @module
 */

import { once } from 'node:events'
import { get as getPlain, type IncomingMessage } from 'node:http'
import { get as getSecure } from 'node:https'
import { invalidArgument, isLoopback, RegistryError } from '@rollcall/protocol'
import { isError, LinkedSignal, readUpTo, reasonOf, tryJson, type Clock } from '@rollcall/runtime'
import { isProtectedUrl } from '../../security/index.ts'
import { keySetOf, type DiscoveryDocument, type KeySet } from './published-keys.ts'

/** Kubernetes refuses a request for its keys that accepts only JSON. */
const ACCEPT = 'application/json, application/jwk-set+json'

export interface FetchOptions {
  readonly clock: Clock
  readonly signal: AbortSignal
}

const ANSWER_WITHIN_MS = 5_000
const ANSWER_MAX_BYTES = 1_024 * 1_024

/** Fetches the discovery document of an issuer. Rejects with a `RegistryError`. */
export async function discover(url: string, asking: FetchOptions): Promise<DiscoveryDocument> {
  const address = `${url.replace(/\/$/, '')}/.well-known/openid-configuration`
  const metadata = (await getJson(address, asking)) as DiscoveryDocument | null | undefined
  const issuer = metadata?.['issuer']
  if (metadata && issuer === url) return metadata
  if (typeof issuer !== 'string') throw invalidArgument(`${address} is not a discovery document.`)
  throw invalidArgument(
    `${address} names the issuer ${JSON.stringify(issuer.slice(0, 256))}; "url" must be equal to that.`,
  )
}

/** Fetches the keys from the `jwks_uri` of a discovery document. Rejects with a `RegistryError`. */
export async function fetchKeys(
  url: string,
  metadata: DiscoveryDocument,
  asking: FetchOptions,
): Promise<KeySet> {
  const address = metadata['jwks_uri']
  if (typeof address !== 'string' || !mayCall(address, url))
    throw invalidArgument(`The discovery document of ${url} has no "jwks_uri" with https://.`)
  return keySetOf(await getJson(address, asking), address)
}

/** An issuer on another machine must not make the node call the node's own loopback address. */
function mayCall(address: string, issuer: string): boolean {
  const isLocal = (url: string): boolean => isLoopback(new URL(url).hostname)
  return isProtectedUrl(address) && (isLocal(issuer) || !isLocal(address))
}

async function getJson(address: string, { clock, signal }: FetchOptions): Promise<unknown> {
  using limited = new LinkedSignal(signal)
  limited.limit(clock, ANSWER_WITHIN_MS, new Error(`no answer within ${ANSWER_WITHIN_MS} ms`))
  try {
    return tryJson(await getText(new URL(address), limited.signal))
  } catch (error) {
    if (!isError(error)) throw error
    const cause = limited.signal.aborted ? reasonOf(limited.signal) : error
    // If all addresses of a host name fail, the error has a code but no message.
    const reason = cause.message || (cause as NodeJS.ErrnoException).code
    throw new RegistryError('unavailable', `Cannot read ${address} (${reason}).`, { cause })
  }
}

async function getText(url: URL, signal: AbortSignal): Promise<string> {
  const get = url.protocol === 'https:' ? getSecure : getPlain
  const request = get(url, { signal, agent: false, headers: { accept: ACCEPT } })
  // An error after the head of the response also ends the body, where it is handled.
  request.on('error', () => {})
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`)
    const tooLarge = () => new Error(`more than ${ANSWER_MAX_BYTES} bytes`)
    return (await readUpTo(response, ANSWER_MAX_BYTES, tooLarge)).toString()
  } finally {
    request.destroy()
  }
}
