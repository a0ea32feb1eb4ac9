/**
 * Shortens an archive at the cost of the principals with the most lines, so that the writes of one
 * cannot push those of the others out of the audit log.
 *
 * @module
 */

import type { FileHandle } from 'node:fs/promises'
import { linesOf } from './read-lines.ts'

/** Only names that need no escapes come before this field. */
const PRINCIPAL = /,"principal":"([^"]*)"/

/** Yields at most `maxBytes` of the lines of the files, in their order. Each principal keeps its newest. */
export async function* fairShareOf(
  files: readonly FileHandle[],
  maxBytes: number,
): AsyncIterable<string> {
  const left = new Map<string | undefined, number>()
  const count = (line: string, sign: 1 | -1): number => {
    const principal = PRINCIPAL.exec(line)?.[1]
    const before = left.get(principal) ?? 0
    left.set(principal, before + sign * (Buffer.byteLength(line) + 1))
    return before
  }
  for (const file of files) {
    for await (const lines of linesOf(file)) for (const line of lines) count(line, 1)
  }
  const share = shareOf([...left.values()], maxBytes)
  for (const file of files) {
    for await (const lines of linesOf(file)) {
      yield lines.map((line) => (count(line, -1) <= share ? `${line}\n` : '')).join('')
    }
  }
}

/** The greatest size to which the larger ones can be cut, so that all together fit. */
function shareOf(sizes: number[], maxBytes: number): number {
  let room = maxBytes
  for (const [at, size] of sizes.sort((a, b) => a - b).entries()) {
    const share = room / (sizes.length - at)
    if (size > share) return share
    room -= size
  }
  return Infinity
}
