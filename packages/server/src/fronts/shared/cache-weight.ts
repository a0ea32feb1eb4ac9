/**
 * The size of an entry in a cache of answers. Clients choose the keys, and a filter may be as long
 * as a URL, so keys count too.
 *
 * @module
 */

/** Overhead of an entry, measured with answers of a few bytes. */
const ENTRY_BYTES = 1_024

/** Returns the bytes that an answer of `length` occupies, including its compressed form. */
export function cacheWeight(key: string, length: number): number {
  return ENTRY_BYTES + 2 * (key.length + length)
}
