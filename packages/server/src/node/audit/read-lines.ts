/**
 * Reads the files of an audit log in small pieces, so that requests are served in between.
 *
 * @module
 */

import type { FileHandle } from 'node:fs/promises'
import type { AuditPlace, AuditSearch, FoundLine } from '../../security/index.ts'
import { LineFilter } from './line-filter.ts'
import { parseLine, timeFieldOf } from './line.ts'

/** The size of one read. It is more than the longest line. */
const READ_BYTES = 262_144
const NEWLINE = 0x0a

interface OpenFile {
  readonly file: FileHandle
  readonly inode: number
  /** The search reads the bytes before this offset. */
  readonly end: number
}

/** Whole lines, and their offset in the file. The next read overwrites the bytes. */
interface Piece {
  readonly bytes: Buffer
  readonly at: number
}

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

/**
 * Returns the matching lines, the last written first. `handles` must start with the newest file.
 */
export async function newestLines(
  handles: readonly FileHandle[],
  search: AuditSearch,
): Promise<FoundLine[]> {
  const { from, since, until, limit, endsAtSince } = search
  const files = await Promise.all(handles.map(describe))
  const rest = from && (await filesFrom(files, from))
  const filter = new LineFilter(
    from && !rest ? { ...search, until: Math.min(from[0], until ?? from[0]) } : search,
  )
  const first = endsAtSince === true && since !== undefined ? timeFieldOf(since) : undefined
  const found: FoundLine[] = []
  for (const file of rest ?? files) {
    for await (const piece of backwards(file)) {
      for (const one of matchesIn(piece, file.inode, filter)) {
        if (found.push(one) === limit) return found
      }
      if (first !== undefined && startsBefore(piece, first)) return found
    }
  }
  return found
}

/** Whether the first line of a piece is older than `timeField`, a result of `timeFieldOf`. */
function startsBefore({ bytes }: Piece, timeField: string): boolean {
  const start = bytes.toString('latin1', 0, timeField.length + 1).trimStart()
  return start.startsWith('{') && start < timeField
}

async function describe(file: FileHandle): Promise<OpenFile> {
  const { ino, size } = await file.stat()
  return { file, inode: ino, end: size }
}

/**
 * Returns the part of the log that ends with the line at the given position, or undefined if that
 * line no longer exists.
 */
async function filesFrom(
  files: readonly OpenFile[],
  [timeMs, inode, start, end]: AuditPlace,
): Promise<OpenFile[] | undefined> {
  const at = files.findIndex((one) => one.inode === inode && end <= one.end)
  const first = files[at]
  if (!first) return undefined
  // Verify the line, because the system reuses the inode of a deleted file.
  const expected = Buffer.from(timeFieldOf(timeMs))
  const { buffer } = await first.file.read(Buffer.alloc(expected.length), { position: start })
  return buffer.equals(expected) ? [{ ...first, end }, ...files.slice(at + 1)] : undefined
}

function* matchesIn({ bytes, at }: Piece, inode: number, filter: LineFilter): Iterable<FoundLine> {
  // With one character for each byte, the offsets in the text are those in the file.
  const text = bytes.toString('latin1')
  if (!filter.mayBeIn(text)) return
  for (let end = text.length; end > 0;) {
    const start = text.lastIndexOf('\n', end - 1) + 1
    if (filter.mayBe(text.slice(start, end))) {
      const line = parseLine(bytes.toString('utf8', start, end))
      if (line && filter.matches(line))
        yield { line, place: [Date.parse(line.time), inode, at + start, at + end] }
    }
    end = start - 1
  }
}

/** Reads a file in pieces, from its end to its start. */
async function* backwards({ file, end: size }: OpenFile): AsyncIterable<Piece> {
  const buffer = Buffer.allocUnsafe(READ_BYTES)
  for (let end = size; end > 0;) {
    const at = Math.max(0, end - READ_BYTES)
    const { bytesRead } = await file.read(buffer, 0, end - at, at)
    const first = at === 0 ? 0 : Math.max(0, buffer.subarray(0, bytesRead).indexOf(NEWLINE))
    yield { bytes: buffer.subarray(first, bytesRead), at: at + first }
    end = first < end - at ? at + first : at
  }
}
