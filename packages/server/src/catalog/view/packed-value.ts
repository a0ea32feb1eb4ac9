/**
 * The format of values in the view. A byte array has several hundred bytes of overhead, and an
 * array that is a slice of a request keeps the whole request in memory. A string with one byte per
 * character has almost no overhead. This matters with half a million small values.
 *
 * @module
 */

/** Bytes, or text in which each character is one byte. */
export type PackedValue = string | Uint8Array

/** Larger values stay bytes outside the heap, where the extra cost is small. */
const TEXT_MAX_BYTES = 1_024

export function packValue(value: Uint8Array): PackedValue {
  if (value.length <= TEXT_MAX_BYTES) {
    return Buffer.from(value.buffer, value.byteOffset, value.length).toString('latin1')
  }
  const isCut = value.buffer.byteLength > value.length
  return isCut ? new Uint8Array(value) : value
}

export function unpackValue(packed: PackedValue): Uint8Array {
  if (typeof packed !== 'string') return packed
  const bytes = Buffer.from(packed, 'latin1')
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
}

export function bufferOf(packed: PackedValue): Buffer {
  if (typeof packed === 'string') return Buffer.from(packed, 'latin1')
  return Buffer.from(packed.buffer, packed.byteOffset, packed.length)
}

export function isSameValue(left: PackedValue, right: PackedValue): boolean {
  if (typeof left === 'string' || typeof right === 'string') return left === right
  return Buffer.compare(left, right) === 0
}
