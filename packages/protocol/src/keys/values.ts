/**
 * Conversions of values.
 *
 * @module
 */

/** Bytes, or text that is stored as UTF-8. */
export type Value = Uint8Array | string

/**
 * Uses `Buffer` where it exists: Node.js programs receive one, and it converts faster. Browsers
 * have no `Buffer`.
 */
const environment = globalThis as { readonly Buffer?: BufferConstructor }

export function bytesOf(value: Value): Uint8Array {
  return typeof value === 'string' ? new TextEncoder().encode(value) : value
}

export function base64Of(value: Value): string {
  const bytes = bytesOf(value)
  const { buffer, byteOffset, byteLength } = bytes
  if (environment.Buffer) {
    return environment.Buffer.from(buffer, byteOffset, byteLength).toString('base64')
  }
  let characters = ''
  for (const byte of bytes) characters += String.fromCharCode(byte)
  return btoa(characters)
}

export function fromBase64(text: string): Uint8Array {
  if (environment.Buffer) return environment.Buffer.from(text, 'base64')
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
}
