/**
 * The result of signing in, as plain data that a file or a browser tab can store.
 *
 * @module
 */

import { RegistryError, type SignInIssuer } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

export interface Login {
  readonly issuer: SignInIssuer
  /** The JWT for the nodes. */
  readonly token: string
  readonly refreshToken?: string | undefined
  /**
   * When to renew the token. This and `endsAtMs` use this machine's clock, which may differ from
   * the issuer's clock.
   */
  readonly renewAtMs: number
  readonly endsAtMs: number
}

/** The answer of a token endpoint. */
interface Tokens {
  readonly access_token: string
  /** The seconds that the access token has left. */
  readonly expires_in?: number
  readonly id_token?: string
  readonly refresh_token?: string
}

interface Claims {
  readonly aud?: unknown
  readonly iat?: unknown
  readonly exp?: unknown
}

const RENEW_AFTER_RATIO = 0.7
/**
 * `expires_in` describes the access token, which may expire long before the ID token. It applies to the
 * ID token only if both lifetimes are about equal, where it corrects a backdated `iat`.
 */
const SAME_LIFETIME_RATIO = 0.9
/**
 * Treats a token as expired this much early, since `iat` is rounded down to a second and a request
 * takes time.
 */
const END_EARLY_MS = 2_000

/**
 * Takes the access token if it is a JWT for the audience of the nodes, and otherwise the ID token.
 * Throws `unauthenticated` if neither is.
 */
export function loginOf(issuer: SignInIssuer, tokens: Tokens, nowMs: number): Login {
  for (const token of [tokens.access_token, tokens.id_token ?? '']) {
    const { aud, iat, exp } = claimsOf(token)
    const isForNodes = issuer.audiences.some((audience) => [aud].flat().includes(audience))
    if (!isForNodes || typeof exp !== 'number') continue
    const statedMs = 1_000 * (tokens.expires_in || Infinity)
    const claimedMs = lifetimeOf({ iat, exp }, nowMs)
    const isStated = token === tokens.access_token || statedMs >= SAME_LIFETIME_RATIO * claimedMs
    const lifetimeMs = isStated ? Math.min(statedMs, claimedMs) : claimedMs
    const endsAtMs = nowMs + lifetimeMs - END_EARLY_MS
    const renewAtMs = Math.min(nowMs + lifetimeMs * RENEW_AFTER_RATIO, endsAtMs)
    return { issuer, token, refreshToken: tokens.refresh_token, renewAtMs, endsAtMs }
  }
  const { name, audiences, client } = issuer
  throw new RegistryError(
    'unauthenticated',
    `The issuer "${name}" sent no JWT for the audience "${audiences[0]}". Add that audience to the tokens of the client "${client}".`,
  )
}

/**
 * Returns how long a token lasts. `iat` may be in the past: Entra ID backdates it by five minutes.
 * So the result is the time until `exp` on this machine's clock. If that is less than half of the
 * token's whole lifetime, the clock is probably wrong, and the whole lifetime is used.
 */
function lifetimeOf(
  { iat, exp }: { readonly iat: unknown; readonly exp: number },
  nowMs: number,
): number {
  const leftMs = exp * 1_000 - nowMs
  const wholeMs = typeof iat === 'number' ? (exp - iat) * 1_000 : leftMs
  return leftMs > wholeMs / 2 ? Math.min(leftMs, wholeMs) : wholeMs
}

/** Validates a login that was read from a file or from a browser tab's storage. */
export function isLogin(value: unknown): value is Login {
  const { issuer, token, renewAtMs, endsAtMs } = (value ?? {}) as Partial<Login>
  return (
    [token, issuer?.url, issuer?.client].every((text) => typeof text === 'string') &&
    [renewAtMs, endsAtMs].every(Number.isFinite)
  )
}

/**
 * Decodes a JWT's claims without verifying the signature, which the node does. Returns no claims
 * for a token that is not a JWT.
 */
function claimsOf(token: string): Claims {
  const [, payload = ''] = /^[\w-]+\.([\w-]+)\.[\w-]+$/.exec(token) ?? []
  if (payload.length % 4 === 1) return {}
  const text = atob(payload.replaceAll('-', '+').replaceAll('_', '/'))
  const bytes = Uint8Array.from(text, (character) => character.charCodeAt(0))
  return tryJson(new TextDecoder().decode(bytes)) ?? {}
}
