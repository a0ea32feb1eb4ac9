/**
 * Parses the `index` parameter of a blocking query. Rollcall's indexes have 15 or 16 digits, but Lua
 * prints only 14, so APISIX sends 926537684661923 back as `9.2653768466192e+14`.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

const PRINTED_DIGITS = 14
/** A plus sign that the client has not escaped arrives as a space. */
const ROUNDED = /^([1-9](?:\.\d{1,16})?)e[+ ]?(1[45])$/i

export interface SentIndex {
  /** The index that the client has sent; 0 if the request does not block. */
  readonly index: number
  /** How far `index` may be from the index that the client received; 0 unless it was rounded. */
  readonly tolerance: number
}

/** Throws `invalid_argument`. */
export function sentIndexIn(text: string): SentIndex {
  if (/^\d{0,20}$/.test(text)) return { index: safeInteger(text), tolerance: 0 }
  const [, mantissa, exponent] = ROUNDED.exec(text) ?? []
  if (mantissa === undefined) {
    throw invalidArgument('Invalid index; send the value of "X-Consul-Index".', { field: 'index' })
  }
  const lostDigits = Number(exponent) + 1 - PRINTED_DIGITS
  return { index: safeInteger(`${mantissa}e${exponent}`), tolerance: 10 ** lostDigits / 2 }
}

/** Rollcall never issues an index above 2^53, so the exact value of such an index does not matter. */
function safeInteger(text: string): number {
  return Math.min(Math.round(Number(text)), Number.MAX_SAFE_INTEGER)
}
