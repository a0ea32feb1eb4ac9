/**
 * Divides the lines of the warm-start files by instance, so that a node that is short of memory can
 * read one partition at a time. The lines of an instance are in the same partition in all files.
 * Other lines, such as the clock in a journal, are in every partition.
 *
 * @module
 */

import type { LineFilter } from './disk.ts'

/** A node reads all files once for each partition. An eighth of the table fits beside a full table. */
const PARTITIONS_MAX = 8

const BYTE = { bracket: 0x5b, quote: 0x22, backslash: 0x5c, space: 0x20 }
const FNV_PRIME = 0x01000193
/** An instance line starts with the environment, the service, the zone and the id. */
const KEY_NAMES = 4

/** Whether a line is about an instance. */
export function isInstanceLine(line: string): boolean {
  return line.startsWith('[')
}

/** Returns the partitions for files that take `heapBytes`, if a partition may take `spareBytes`. */
export function partitionsFor(heapBytes: number, spareBytes: number): readonly LineFilter[] {
  const count = Math.min(PARTITIONS_MAX, Math.max(1, Math.ceil(heapBytes / spareBytes)))
  return Array.from(
    { length: count },
    (_, index) => (bytes, start, end) =>
      bytes[start] !== BYTE.bracket || hashOf(bytes, start, end) % count === index,
  )
}

/** Hashes the key of a line. Its names are separate JSON strings, or one string with spaces. */
function hashOf(bytes: Buffer, start: number, end: number): number {
  let hash = 0
  let names = 0
  for (let at = start + '["'.length; at < end && names < KEY_NAMES; at += 1) {
    const byte = bytes[at] ?? 0
    if (byte === BYTE.quote || byte === BYTE.space) names += 1
    else hash = Math.imul(hash ^ byte, FNV_PRIME)
    if (byte === BYTE.quote) at += ',"'.length
    if (byte === BYTE.backslash) at += 1
  }
  // The low bits of an FNV hash depend only on the low bits of its bytes.
  return (hash ^ (hash >>> 24)) >>> 0
}
