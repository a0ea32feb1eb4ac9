/**
 * Decodes binary values that are sent as base64 inside JSON (RFC 4648, section 4).
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

/** Decodes canonical base64. Throws `invalid_argument` for anything else. */
export function decodeBase64(text: string, field: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64')
  // Node.js skips invalid characters, which would truncate the value silently.
  if (bytes.toString('base64') === text) return bytes
  const reason = 'must be base64 with padding, such as "aGk="'
  throw invalidArgument(`The field "${field.replace(/^body\./, '')}" ${reason}.`, { field, reason })
}
