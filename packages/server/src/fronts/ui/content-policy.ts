/**
 * The content security policy of the dashboard and the manual.
 *
 * @module
 */

import type { SignIn } from '../../security/index.ts'

const OWN_FILES_ONLY =
  "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'self'"
/**
 * The issuer's endpoints that a tab calls, besides discovery. The tab reaches the issuer's sign-in
 * page by navigation instead.
 */
const ENDPOINTS = ['token_endpoint', 'revocation_endpoint']
/**
 * An issuer chooses its endpoint URLs, and must not be able to inject a wildcard or a directive
 * through them.
 */
const PLAIN_ORIGIN = /^https?:\/\/[a-z\d.-]+(?::\d+)?$/

/** Lets a page connect only to its node, and to the addresses that signing in needs. */
export function contentPolicy(signIns: readonly SignIn[]): string {
  const sources = new Set(signIns.flatMap(addressesOf).flatMap(sourceOf))
  if (sources.size === 0) return OWN_FILES_ONLY
  return `${OWN_FILES_ONLY}; connect-src 'self' ${[...sources].join(' ')}`
}

/**
 * Returns the addresses that signing in needs. If the node has not reached the issuer yet, it does
 * not know the endpoints and allows the issuer's whole origin.
 */
function addressesOf({ url, metadata }: SignIn): unknown[] {
  if (!metadata) return [new URL(url).origin]
  const discovery = `${url.replace(/\/$/, '')}/.well-known/openid-configuration`
  return [discovery, ...ENDPOINTS.map((name) => metadata[name])]
}

function sourceOf(address: unknown): string[] {
  if (typeof address !== 'string' || !URL.canParse(address)) return []
  const { origin, pathname } = new URL(address)
  return PLAIN_ORIGIN.test(origin)
    ? [origin + pathname.replaceAll(/[;,]/g, encodeURIComponent)]
    : []
}
