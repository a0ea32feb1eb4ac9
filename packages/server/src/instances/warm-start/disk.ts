/**
 * The port through which the warm start accesses files, and helpers that read a file in chunks and
 * lines. The simulator also implements the port.
 *
 * @module
 */

import { appendFile, open, readdir, rename, rm } from 'node:fs/promises'
import { LINE_MAX_BYTES } from './codec.ts'

/** A file system. Its functions reject with the same errors as those of `node:fs/promises`. */
export interface Disk {
  open(path: string, flags: 'r' | 'r+' | 'w'): Promise<DiskFile>
  /** Creates the file if it is missing. */
  append(path: string, data: Uint8Array): Promise<void>
  rename(from: string, to: string): Promise<void>
  /** Also resolves for a missing file. */
  remove(path: string): Promise<void>
  list(folder: string): Promise<readonly string[]>
}

export interface DiskFile {
  stat(): Promise<{ readonly size: number }>
  read(options: { buffer: Buffer; position: number }): Promise<{ readonly bytesRead: number }>
  appendFile(data: Uint8Array): Promise<void>
  sync(): Promise<void>
  close(): Promise<void>
}

const MODE = 0o600
const CHUNK_BYTES = 262_144

export const systemDisk: Disk = {
  open: (path, flags) => open(path, flags, MODE),
  append: (path, data) => appendFile(path, data, { mode: MODE }),
  rename,
  remove: (path) => rm(path, { force: true }),
  list: (folder) => readdir(folder),
}

/** Reads the bytes of a file from one offset up to another. Each chunk overwrites the previous one. */
export async function* chunksOf(file: DiskFile, from: number, to: number): AsyncIterable<Buffer> {
  // Each new buffer would count towards the next full garbage collection.
  const reused = Buffer.allocUnsafe(CHUNK_BYTES)
  for (let position = from; position < to;) {
    const buffer = reused.subarray(0, to - position)
    const { bytesRead } = await file.read({ buffer, position })
    if (bytesRead === 0) return
    position += bytesRead
    yield buffer.subarray(0, bytesRead)
  }
}

/**
 * Opens a file, uses it and closes it. If both the use and the close fail, it rejects with the
 * error from the close.
 */
export async function withFile<T>(
  opening: Promise<DiskFile>,
  use: (file: DiskFile) => Promise<T>,
): Promise<T> {
  const file = await opening
  try {
    return await use(file)
  } finally {
    await file.close()
  }
}

export const NEWLINE = 0x0a

/**
 * Returns whether a reader needs the line from `start` to `end`. It gets bytes, because decoding the
 * other lines would keep the garbage collector of a full node busy.
 */
export type LineFilter = (bytes: Buffer, start: number, end: number) => boolean

/** Splits the chunks of a file into lines. */
export class LineSplitter {
  /** The start of an incomplete line. */
  #rest: Buffer = Buffer.alloc(0)
  readonly #isNeeded: LineFilter
  /** The number of complete lines so far, including those that the filter has omitted. */
  count = 0

  constructor(isNeeded: LineFilter = () => true) {
    this.#isNeeded = isNeeded
  }

  /** True when the incomplete line is longer than any valid line. */
  get isTooLong(): boolean {
    return this.#rest.length > LINE_MAX_BYTES
  }

  /** Returns the needed lines that end in this chunk. Keeps no reference to the chunk. */
  take(chunk: Buffer): readonly string[] {
    const lines: string[] = []
    let start = 0
    for (let end = chunk.indexOf(NEWLINE); end !== -1; end = chunk.indexOf(NEWLINE, start)) {
      if (start === 0) {
        this.#rest = Buffer.concat([this.#rest, chunk.subarray(0, end)])
        lines.push(...this.end())
      } else if (this.#isNeeded(chunk, start, end)) lines.push(chunk.toString('utf8', start, end))
      this.count += 1
      start = end + 1
    }
    this.#rest = Buffer.concat([this.#rest, chunk.subarray(start)])
    return lines
  }

  /** Drops the incomplete line, and returns it if it is needed. */
  end(): readonly string[] {
    const line = this.#rest
    this.#rest = Buffer.alloc(0)
    return this.#isNeeded(line, 0, line.length) ? [line.toString('utf8')] : []
  }
}
