/**
 * Generates idempotency keys, by which the registry recognizes a repeated write.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'

const WORDS = 4
const WORD = 2 ** 32
const BYTE_DIGITS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/** Returns 128 random bits as hexadecimal digits. */
export function drawIdempotencyKey(random: Random): string {
  let key = ''
  for (let at = 0; at < WORDS; at += 1) {
    const word = Math.floor(random() * WORD)
    // `toString(16)` is slow for numbers above 2^31.
    for (let shift = 24; shift >= 0; shift -= 8) key += BYTE_DIGITS[(word >>> shift) & 0xff]
  }
  return key
}
