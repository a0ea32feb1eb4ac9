/**
 * Checks a token against the keys of its issuer. Only this file imports `jose`, and a node loads it
 * only when it has an issuer.
 *
 * @module
 */

import { LIMITS, RegistryError } from '@rollcall/protocol'
import {
  createLocalJWKSet,
  decodeJwt,
  decodeProtectedHeader,
  errors,
  jwtVerify,
  type JWTPayload,
  type JWTVerifyOptions,
} from 'jose'
import {
  isPrintable,
  subjectNamesOf,
  type Issuer,
  type VerifiedToken,
} from '../../security/index.ts'
import type { KeySet } from './published-keys.ts'

interface Checking {
  readonly issuer: Issuer
  readonly keys: KeySet
  readonly nowMs: number
}

const ALGORITHMS = ['RS', 'PS', 'ES']
  .flatMap((family) => [256, 384, 512].map((bits) => `${family}${bits}`))
  .concat('EdDSA', 'Ed25519')
/** A `typ` with a plus sign declares a purpose, such as `logout+jwt` (RFC 8725, 3.11). */
const TYPES_FOR_CALLS = /^(?:[^+]*|(?:application\/)?(?:id|id[_-]token)\+jwt)$/i
/** The type `at+jwt` of RFC 9068, and the variants that issuers define, such as `vnd.acme.at+jwt`. */
const ACCESS_TOKEN_TYPES = /^(?:application\/)?(?:[\w.-]+[.-])?(?:at|access(?:[_-]?token)?)\+jwt$/i
const LOGOUT_EVENT = 'http://schemas.openid.net/event/backchannel-logout'
/** The tolerance for `nbf` only, because the clock of the issuer may be ahead. */
const CLOCK_TOLERANCE_S = 60
const DATE_MAX_MS = 8.64e15
const SHOWN_MAX_LENGTH = 200

/** The key look-up function of each key set. It is cached because it imports each key only once. */
const FINDERS = new WeakMap<KeySet, ReturnType<typeof createLocalJWKSet>>()

/**
 * Returns the issuers whose URL equals the token's `iss`. Throws `unauthenticated` if no key could
 * make the token valid.
 */
export function issuersOf<T extends { readonly issuer: Issuer }>(
  token: string,
  among: readonly T[],
): T[] {
  if (token.length > LIMITS.tokenMaxLength)
    throw refusal(
      `is longer than ${LIMITS.tokenMaxLength} characters; ask its issuer for fewer claims`,
    )
  const { alg = '', iss } = decoded(token)
  if (!ALGORITHMS.includes(alg))
    throw refusal(`has the algorithm ${shown(alg)}; send one with an asymmetric signature`)
  const found = among.filter(({ issuer }) => issuer.url === iss)
  if (found.length > 0) return found
  throw refusal(
    `has the issuer ${shown(iss)}, which is not a "url" under "issuers" in the access file`,
  )
}

/**
 * Verifies a token against the issuers that have its URL, exactly one of which must accept it.
 * Resolves to undefined if no issuer has the token's key. Rejects with `unauthenticated`.
 */
export async function checkToken(
  token: string,
  among: readonly Omit<Checking, 'nowMs'>[],
  nowMs: number,
): Promise<VerifiedToken | undefined> {
  const accepted: VerifiedToken[] = []
  const refusals: RegistryError[] = []
  for (const one of among) {
    try {
      const verified = await checkWith(token, { ...one, nowMs })
      if (verified) accepted.push(verified)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      refusals.push(error)
    }
  }
  if (accepted.length > 1) {
    const names = accepted.map(({ issuer }) => `"${issuer}"`).join(' and ')
    throw refusal(`matches the issuers ${names}; ask an operator to give each only its own keys`)
  }
  // Prefer the refusal from the issuer that signed the token. Only that refusal names a subject.
  const reason = refusals.find(({ details }) => 'subject' in details) ?? refusals[0]
  if (accepted.length === 0 && reason) throw reason
  return accepted[0]
}

async function checkWith(token: string, checking: Checking): Promise<VerifiedToken | undefined> {
  const { issuer, keys, nowMs } = checking
  const { kid: keyId, typ } = decodeProtectedHeader(token)
  let claims: JWTPayload
  try {
    claims = await verifiedClaims(token, keys, {
      algorithms: ALGORITHMS,
      issuer: issuer.url,
      audience: [...issuer.audiences],
      requiredClaims: ['sub', 'exp'],
      currentDate: new Date(nowMs),
      clockTolerance: CLOCK_TOLERANCE_S,
    })
  } catch (error) {
    const isWrong = error instanceof errors.JWSSignatureVerificationFailed
    if (error instanceof errors.JWKSNoMatchingKey || (isWrong && keyId === undefined))
      return undefined
    throw explained(error, checking)
  }
  if (!isPrintable(claims.sub)) throw refusal('needs a claim "sub" of 1 to 255 visible characters')
  const purpose = otherPurposeOf(typ, claims)
  if (purpose !== undefined)
    throw refusal(`${purpose}; send an access token or an ID token`, detailsOf(claims, checking))
  const endsAtMs = Math.min(Math.floor((claims.exp ?? 0) * 1_000), DATE_MAX_MS)
  if (endsAtMs <= nowMs) throw expired(claims, checking)
  return { issuer: issuer.name, keyId, claims, endsAtMs }
}

async function verifiedClaims(
  token: string,
  keys: KeySet,
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  const find = FINDERS.get(keys) ?? createLocalJWKSet({ keys: [...keys] })
  FINDERS.set(keys, find)
  try {
    return (await jwtVerify(token, find, options)).payload
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
    // A token without `kid` may be signed with any key of its type.
    for await (const key of error) {
      try {
        return (await jwtVerify(token, key, options)).payload
      } catch (failure) {
        if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure
      }
    }
    throw new errors.JWSSignatureVerificationFailed()
  }
}

/** Recognizes other messages, such as a logout, which an issuer signs with the same keys and audience. */
function otherPurposeOf(typ: unknown, claims: JWTPayload): string | undefined {
  if (typeof typ === 'string' && !TYPES_FOR_CALLS.test(typ) && !ACCESS_TOKEN_TYPES.test(typ))
    return `has the type ${shown(typ)}`
  // A logout token need not have a type.
  return LOGOUT_EVENT in Object(claims['events']) ? 'announces a logout' : undefined
}

function decoded(token: string): { readonly alg: string | undefined; readonly iss: unknown } {
  try {
    return { alg: decodeProtectedHeader(token).alg, iss: decodeJwt(token).iss }
  } catch {
    throw refusal('is neither a JWT, nor is its hash in the access file of the node')
  }
}

/**
 * Turns an error of `jose` into a refusal. `jose` checks the claims only after the signature, so
 * the subject in an error about claims is authentic.
 */
function explained(error: unknown, checking: Checking): RegistryError {
  const { name, audiences } = checking.issuer
  if (error instanceof errors.JWTExpired) return expired(error.payload, checking)
  if (error instanceof errors.JWSSignatureVerificationFailed)
    return refusal(`has a wrong signature; send one that the issuer "${name}" has signed`)
  // Any other error, such as the `TypeError` for a key that is too short.
  if (!(error instanceof errors.JWTClaimValidationFailed))
    return refusal(
      `cannot be checked with the keys of the issuer "${name}" (${shown(String(error))})`,
    )
  const { claim, reason, payload } = error
  const fault =
    claim === 'aud'
      ? `has the audience ${shown(payload.aud)}; ask the issuer "${name}" for one with ${audiences.map(shown).join(' or ')}`
      : claim === 'nbf' && reason === 'check_failed'
        ? `is not valid before ${dateOf(payload.nbf)}; check the clocks of the node and the issuer`
        : `needs a valid claim "${claim}"`
  return refusal(fault, detailsOf(payload, checking))
}

function expired(claims: JWTPayload, checking: Checking): RegistryError {
  const fault = `expired at ${dateOf(claims.exp)}; get a new one from the issuer "${checking.issuer.name}"`
  return refusal(fault, detailsOf(claims, checking))
}

function detailsOf(claims: JWTPayload, { issuer }: Checking): RegistryError['details'] {
  if (!isPrintable(claims.sub)) return {}
  const { subject, user } = subjectNamesOf(issuer.name, claims)
  return { subject, ...(user !== undefined && { user }) }
}

function refusal(fault: string, details: RegistryError['details'] = {}): RegistryError {
  return new RegistryError('unauthenticated', `The token ${fault}.`, { details })
}

function dateOf(seconds = 0): string {
  return new Date(Math.min(Math.max(0, seconds * 1_000), DATE_MAX_MS)).toISOString()
}

/** Makes a claim safe for a message, since the sender can write anything into an unverified token. */
function shown(claim: unknown): string {
  const texts = [claim].flat().filter((one) => typeof one === 'string')
  const text = texts.join(', ').slice(0, SHOWN_MAX_LENGTH)
  return JSON.stringify(text.replaceAll(/[^ -~]/g, '?'))
}
