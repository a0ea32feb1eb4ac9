/**
 * Handles names in the protocols that allow any text as a name. Operations receive only the escaped
 * form of such a name.
 *
 * @module
 */

import {
  escapeName,
  invalidArgument,
  isName,
  LIMITS,
  originalName,
  withShownNames,
  type RegistryError,
} from '@rollcall/protocol'

const { nameMaxLength } = LIMITS

/**
 * Returns why a text is not a valid name, as a phrase that follows the field name in an error
 * message. Returns undefined if the text is valid.
 */
export function faultOfName(text: string): string | undefined {
  if (text === '') return 'is missing'
  // Decoders turn invalid bytes into this character, so different names would collide.
  if (text.includes('\uFFFD')) return 'is not valid UTF-8'
  if (text.length <= nameMaxLength && escapeName(text).length <= nameMaxLength) return undefined
  return `is too long: use at most ${nameMaxLength} letters and digits, or 41 Chinese characters`
}

/** Returns the stored form of a name in a request. Throws `invalid_argument`. */
export function nameIn(field: string, text: string): string {
  if (isName(text) && originalName(text) === text) return text
  const fault = faultOfName(text)
  if (fault === undefined) return escapeName(text)
  throw invalidArgument(`${field} ${fault}.`, { field })
}

/** Returns the original of a stored name as a JSON string. */
export function nameAsJson(stored: string): string {
  const original = originalName(stored)
  return original === stored ? `"${stored}"` : JSON.stringify(original)
}

/** Returns the message of an error for the protocols that call the addresses `addrs`. */
export function messageOf({ message, details }: RegistryError): string {
  return `${details['field'] === 'addresses' ? 'addrs: ' : ''}${withShownNames(message)}`
}
