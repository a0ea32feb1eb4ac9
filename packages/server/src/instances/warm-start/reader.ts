/**
 * Reads a warm-start file completely or not at all: the plane receives no instance before the
 * checksum in the end line was verified.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { StoredInstance } from '../record/record.ts'
import { decodeHeader, encodeEnd, InstanceDecoder, type FileHeader } from './codec.ts'
import {
  chunksOf,
  systemDisk,
  withFile,
  LineSplitter,
  NEWLINE,
  type Disk,
  type DiskFile,
  type LineFilter,
} from './disk.ts'

/** The content of a warm-start file. */
export interface StoredTable {
  readonly header: FileHeader
  /**
   * The stamp number after which the next process of the node must start. It is later than the
   * number in the header if the node started a new incarnation during the write.
   */
  readonly clock: number
  readonly instances: readonly StoredInstance[]
}

/** The file exists, but is incomplete or changed. */
export class DamagedFileError extends Error {
  override readonly name = 'DamagedFileError'
}

interface LineSource {
  readonly disk?: Disk
  /** The lines to return; by default all. The checksum is verified for the whole file. */
  readonly partition?: LineFilter | undefined
}

/** An end line has about 100 bytes. */
const END_MAX_BYTES = 256

/**
 * Reads a snapshot. Returns undefined when `signal` aborts. Throws `DamagedFileError`, or a file
 * system error.
 */
export async function readTable(
  path: string,
  signal: AbortSignal,
  source: LineSource = {},
): Promise<StoredTable | undefined> {
  const decoder = new InstanceDecoder()
  const body = await readLines(path, (line) => decoder.decode(line), { ...source, signal })
  if (!body) return undefined
  const { header, lines: instances } = body
  const clock = Math.max(header.clock, decoder.lastIncarnationOf(header.node))
  return { header, clock, instances }
}

/** Reads the lines between the header and the end line, like `readTable`. */
export async function readLines<T>(
  path: string,
  decode: (line: string) => T | undefined,
  { disk = systemDisk, partition, signal }: LineSource & { readonly signal: AbortSignal },
): Promise<Lines<T> | undefined> {
  return await withFile(disk.open(path, 'r'), async (handle) => {
    const end = await findEnd(handle)
    const hash = createHash('sha256')
    const splitter = new LineSplitter(partition)
    const lines: T[] = []
    let header: FileHeader | undefined
    for await (const chunk of chunksOf(handle, 0, end.at)) {
      if (signal.aborted) return undefined
      hash.update(chunk)
      for (const line of splitter.take(chunk)) {
        if (!header)
          header = decodeHeader(line) ?? damaged('the first line is not a header of this version')
        else lines.push(decode(line) ?? damaged(`line ${lines.length + 2} is not a valid instance`))
      }
      if (splitter.isTooLong) damaged('a line is too long')
    }
    if (header && encodeEnd(splitter.count - 1, hash.digest('hex')) === end.line)
      return { header, lines }
    return damaged('the checksum in the end line does not match')
  })
}

interface Lines<T> {
  readonly header: FileHeader
  readonly lines: readonly T[]
}

interface End {
  /** The offset of the end line. */
  readonly at: number
  readonly line: string
}

/** Reads the last line first, since most damaged files are truncated. */
async function findEnd(handle: DiskFile): Promise<End> {
  const { size } = await handle.stat()
  const length = Math.min(size, END_MAX_BYTES)
  const buffer = Buffer.alloc(length)
  await handle.read({ buffer, position: size - length })
  const start = length < 2 ? 0 : buffer.lastIndexOf(NEWLINE, length - 2) + 1
  if (start === 0 || buffer[length - 1] !== NEWLINE) damaged('the end line is missing')
  return { at: size - length + start, line: buffer.toString('utf8', start, length - 1) }
}

function damaged(reason: string): never {
  throw new DamagedFileError(reason)
}
