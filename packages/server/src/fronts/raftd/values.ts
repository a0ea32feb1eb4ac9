/**
 * The JSON form of the values in a lease.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'

/**
 * Encodes a value. JSON is passed through unchanged, since ids of clients may exceed 2^53. Any other
 * text becomes a string.
 */
export function jsonOf(value: Uint8Array): string {
  const text = Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('utf8')
  if (tryJson(text) !== undefined) return text
  // The example in the original's README escapes quotes twice, `'data={\"weight\":1}'`, and expects
  // an object.
  const unquoted = text.replaceAll('\\"', '"')
  return text.startsWith('{') && tryJson(unquoted) !== undefined ? unquoted : JSON.stringify(text)
}
