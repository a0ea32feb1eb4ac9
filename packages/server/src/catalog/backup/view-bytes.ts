/**
 * Estimates the memory that the content of a backup takes when the nodes have loaded it.
 *
 * @module
 */

import { FAMILY } from '../key-schema.ts'

const KEY_BYTES = 200
/** Other records are decoded and indexed. */
const RECORD = { factor: 3, bytes: 500 } as const
/** A definition also becomes an instance. */
const INSTANCE_BYTES = 2_000

export function viewBytesOf(key: string, valueBytes: number): number {
  const [family, bytes] = [key.charAt(0), key.length + valueBytes]
  if (family === FAMILY.kv) return bytes + KEY_BYTES
  if (family === FAMILY.history) return bytes + RECORD.bytes
  return RECORD.factor * bytes + (family === FAMILY.definition ? INSTANCE_BYTES : RECORD.bytes)
}
