/**
 * Formats the values of keys.
 *
 * @module
 */

import { base64Of, countText } from '@rollcall/protocol'
import type { Io } from '../../context.ts'

const LINE_END = 0x0a
const TEXT_MAX_LENGTH = 256
const UTF8 = new TextDecoder('utf-8', { fatal: true })

/** Returns short text in quotes, and the length of anything else. */
export function valueText(value: Uint8Array): string {
  try {
    const text = UTF8.decode(value)
    if (text.length <= TEXT_MAX_LENGTH) return JSON.stringify(text)
  } catch {
    // Not text.
  }
  return countText(value.length, 'byte')
}

/**
 * Prints a value. In a terminal, adds a missing final newline, so that the prompt
 * starts on a new line.
 */
export async function printValue(value: Uint8Array, io: Io): Promise<void> {
  await io.bytes(value)
  const isOpen = value.length > 0 && value.at(-1) !== LINE_END
  if (io.isTerminal && isOpen) await io.bytes(Uint8Array.of(LINE_END))
}

/** Returns an entry or an event with its value as `valueBase64`, as in the HTTP API. */
export function withBase64({ value, ...entry }: { readonly value?: Uint8Array }): object {
  return value === undefined ? entry : { ...entry, valueBase64: base64Of(value) }
}
