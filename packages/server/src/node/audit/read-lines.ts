/**
 * Reads the files of an audit log in small pieces, so that requests are served in between.
 *
 * @module
 */

import type { FileHandle } from 'node:fs/promises'
import type { AuditLine, AuditQuery } from '@rollcall/protocol'
import { parseLine } from './line.ts'

/** More than the longest line. */
const READ_BYTES = 262_144
const NEWLINE = 0x0a
const DEFAULT_LIMIT = 100

/** Yields the complete lines of a file, oldest first. */
export async function* linesOf(file: FileHandle): AsyncIterable<string[]> {
  const buffer = Buffer.allocUnsafe(READ_BYTES)
  for (let at = 0; ;) {
    const { bytesRead } = await file.read(buffer, 0, READ_BYTES, at)
    if (bytesRead === 0) return
    const end = buffer.lastIndexOf(NEWLINE, bytesRead - 1)
    if (end >= 0) yield buffer.toString('utf8', 0, end).split('\n')
    at += end >= 0 ? end + 1 : bytesRead
  }
}

/** `files`: the newest first. Returns the last matching lines, oldest first. */
export async function newestLines(
  files: readonly FileHandle[],
  query: AuditQuery,
): Promise<AuditLine[]> {
  const { limit = DEFAULT_LIMIT } = query
  const found: AuditLine[] = []
  for (const file of files) {
    for await (const text of backwards(file)) {
      for (const line of text.split('\n').reverse()) {
        const parsed = parseLine(line)
        if (parsed && matches(parsed, query) && found.push(parsed) === limit) return found.reverse()
      }
    }
  }
  return found.reverse()
}

function matches(line: AuditLine, { principal, name }: AuditQuery): boolean {
  if (principal !== undefined && line.principal !== principal) return false
  return name === undefined || [line.name, line.to].some((text) => text?.startsWith(name))
}

/** Yields pieces that begin with a line, the last piece first. */
async function* backwards(file: FileHandle): AsyncIterable<string> {
  const buffer = Buffer.allocUnsafe(READ_BYTES)
  for (let end = (await file.stat()).size; end > 0;) {
    const at = Math.max(0, end - READ_BYTES)
    const { bytesRead } = await file.read(buffer, 0, end - at, at)
    const first = at === 0 ? 0 : Math.max(0, buffer.subarray(0, bytesRead).indexOf(NEWLINE))
    yield buffer.toString('utf8', first, bytesRead)
    end = first < end - at ? at + first : at
  }
}
