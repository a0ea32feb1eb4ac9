/**
 * Generates idempotency keys, by which the registry recognizes a repeated write.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'

const WORD = 2 ** 32
const BYTE_DIGITS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/**
 * Returns 32 hexadecimal digits: the low bits of the time, and 96 random bits. A node stores
 * idempotency keys in sorted order, so keys created at about the same time share a page of its
 * database file instead of each changing a different page.
 */
export function drawIdempotencyKey(random: Random, wallMs: number): string {
  return digitsOf(wallMs) + drawDigits(random) + drawDigits(random) + drawDigits(random)
}

/** Returns 32 random bits as hexadecimal digits. */
export function drawDigits(random: Random): string {
  return digitsOf(random() * WORD)
}

/** `toString(16)` is slow for numbers above 2^31. */
function digitsOf(word: number): string {
  let digits = ''
  for (let shift = 24; shift >= 0; shift -= 8) digits += BYTE_DIGITS[(word >>> shift) & 0xff]
  return digits
}
