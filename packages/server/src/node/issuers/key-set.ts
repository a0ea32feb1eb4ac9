/**
 * The public keys of an issuer, as a JWKS document has them.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { JWK } from 'jose'

export type KeySet = readonly JWK[]

const KEYS_MAX = 256
const ASYMMETRIC: ReadonlySet<unknown> = new Set(['RSA', 'EC', 'OKP'])

/** Throws `invalid_argument`. An empty set is more likely a fault than the wish to refuse everybody. */
export function keySetOf(document: unknown, source: string): KeySet {
  const listed = (document as { readonly keys?: unknown } | null | undefined)?.keys
  const keys = (Array.isArray(listed) ? (listed as (JWK | null)[]) : []).filter((key): key is JWK =>
    ASYMMETRIC.has(key?.kty),
  )
  if (keys.length === 0)
    throw invalidArgument(`${source} is no JWKS with a key of the type RSA, EC or OKP.`)
  if (keys.length > KEYS_MAX) throw invalidArgument(`${source} has more than ${KEYS_MAX} keys.`)
  if (keys.some(({ d }) => d !== undefined))
    throw invalidArgument(`${source} has a private key; publish only the public ones.`)
  return keys
}

/** Returns the ids of the keys that a later set lacks or has replaced. */
export function withdrawnIds(earlier: KeySet, later: KeySet): Set<string | undefined> {
  const kept = new Set(later.map((key) => JSON.stringify(key)))
  return new Set(earlier.filter((key) => !kept.has(JSON.stringify(key))).map(({ kid }) => kid))
}
