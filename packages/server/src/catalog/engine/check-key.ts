/**
 * Checks of keys.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { COMMIT_LIMITS } from './limits.ts'

/** Has no UTF-8 encoding, so the key would change when stored. */
const LONE_SURROGATE = /\p{Surrogate}/u
/** UTF-8 bytes for a UTF-16 unit. */
const MOST_BYTES_PER_UNIT = 3

/** Throws `invalid_argument` or `limit_exceeded` for an invalid key. Returns its bytes. */
export function checkStoredKey(key: string): number {
  if (key === '') throw invalidArgument('A key must have at least one character.')
  return checkPrefix(key)
}

/** As `checkStoredKey`, but the prefix may be empty, which stands for all keys. */
export function checkPrefix(prefix: string): number {
  const bytes = byteLength(prefix)
  checkLimit('key bytes', COMMIT_LIMITS.keyBytes, bytes)
  if (LONE_SURROGATE.test(prefix)) {
    throw invalidArgument('A key contains half of a surrogate pair; send well-formed Unicode.')
  }
  return bytes
}

/** Does not encode long text, which has too many characters anyway. */
function byteLength(text: string): number {
  return text.length > COMMIT_LIMITS.keyBytes * MOST_BYTES_PER_UNIT
    ? text.length
    : Buffer.byteLength(text)
}
