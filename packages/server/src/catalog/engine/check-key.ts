/**
 * Checks of keys.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import { COMMIT_LIMITS } from './limits.ts'

/** A lone surrogate has no UTF-8 encoding, so a key that contains one would change when stored. */
const LONE_SURROGATE = /\p{Surrogate}/u
/** The maximum number of UTF-8 bytes per UTF-16 code unit. */
const MOST_BYTES_PER_UNIT = 3

/**
 * Throws `invalid_argument` or `limit_exceeded` for an invalid key. Returns the key's size in
 * bytes.
 */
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

/**
 * Returns the size in UTF-8. For very long text, which exceeds the limit anyway, returns the number
 * of characters to avoid encoding it.
 */
function byteLength(text: string): number {
  return text.length > COMMIT_LIMITS.keyBytes * MOST_BYTES_PER_UNIT
    ? text.length
    : Buffer.byteLength(text)
}
