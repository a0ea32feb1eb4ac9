/**
 * Divides the lines of the warm-start files by instance, so that a node that is short of memory can
 * read one partition at a time. The lines of an instance are in the same partition in all files.
 * Other lines, such as the clock in a journal, are in every partition.
 *
 * @module
 */

import { hashKey } from '../record/hashing.ts'

/** Returns whether a reader decodes and keeps a line. */
export type LineFilter = (line: string) => boolean

/** A node reads all files once for each partition. An eighth of the table fits beside a full table. */
const PARTITIONS_MAX = 8

const NAME = String.raw`((?:[^"\\ ]|\\.)*)`
/** The four names at the start of a line. They are separate strings, or one string with spaces. */
const KEY = new RegExp(String.raw`^\["${[NAME, NAME, NAME, NAME].join('(?:","| )')}`)

export const ALL_LINES: LineFilter = () => true

/** Whether a line is about an instance. */
export function isInstanceLine(line: string): boolean {
  return line.startsWith('[')
}

/** Returns the partitions for files that take `heapBytes`, if a partition may take `spareBytes`. */
export function partitionsFor(heapBytes: number, spareBytes: number): readonly LineFilter[] {
  const count = Math.min(PARTITIONS_MAX, Math.max(1, Math.ceil(heapBytes / spareBytes)))
  return Array.from(
    { length: count },
    (_, index) => (line) => !isInstanceLine(line) || hashOf(line) % count === index,
  )
}

/** Hashes the key of a line without parsing the rest, which would take most of the time of a read. */
function hashOf(line: string): number {
  const [, env = '', service = '', zone = '', id = ''] = KEY.exec(line) ?? []
  return hashKey({ env, service, zone, id })
}
