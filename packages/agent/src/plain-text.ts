/**
 * Cleans text from processes for the registry and for terminals.
 *
 * @module
 */

const ELLIPSIS = '…'

/**
 * Converts a text to one line. Replaces control characters, which could control a terminal, line
 * breaks and invisible characters with single spaces.
 */
export function oneLine(text: string): string {
  return text.replaceAll(/[\p{C}\s]+/gu, ' ').trim()
}

/** Shortens a text to `maxBytes` of UTF-8, never inside a character. Marks the end with `…`. */
export function cutToBytes(text: string, maxBytes: number): string {
  if (Buffer.byteLength(text) <= maxBytes) return text
  const freeBytes = maxBytes - Buffer.byteLength(ELLIPSIS)
  let cut = ''
  let usedBytes = 0
  for (const character of text) {
    usedBytes += Buffer.byteLength(character)
    if (usedBytes > freeBytes) break
    cut += character
  }
  return cut + ELLIPSIS
}
