/**
 * Encodes keys as Consul's JSON. The JSON is built as text, since flags can have more digits than a
 * JavaScript number holds.
 *
 * @module
 */

import { base64Of, invalidArgument } from '@rollcall/protocol'
import type { MarkedKey } from '../../../operations/index.ts'

export const NO_BYTES = new Uint8Array()

export function keyJson(entry: MarkedKey): string {
  const { key, value, flags, lockCount, holder, createRevision, modRevision } = entry
  const bytes = value.length === 0 ? 'null' : `"${base64Of(value)}"`
  const session = holder === undefined ? '' : `"Session":${JSON.stringify(holder)},`
  return `{"LockIndex":${lockCount},"Key":${JSON.stringify(key)},"Flags":${flags},"Value":${bytes},${session}"CreateIndex":${createRevision},"ModifyIndex":${modRevision}}`
}

/**
 * Validates an unsigned 64-bit integer and returns it without leading zeros. Throws
 * `invalid_argument`.
 */
export function unsignedOf(field: string, text: string): string {
  if (/^\d{1,64}$/.test(text) && BigInt(text) < 2n ** 64n) return String(BigInt(text))
  throw invalidArgument(`${field} must be an integer from 0 to 2^64 - 1.`, { field })
}

export function missingKey(): Error {
  return invalidArgument('Missing key name', { field: 'key' })
}
