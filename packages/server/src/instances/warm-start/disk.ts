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

/** Reads the bytes of a file from one offset up to another. */
export async function* chunksOf(file: DiskFile, from: number, to: number): AsyncIterable<Buffer> {
  for (let position = from; position < to;) {
    const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, to - position))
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

/** Splits the chunks of a file into lines. */
export class LineSplitter {
  /** The start of an incomplete line. */
  #rest: Buffer = Buffer.alloc(0)

  /** True when the incomplete line is longer than any valid line. */
  get isTooLong(): boolean {
    return this.#rest.length > LINE_MAX_BYTES
  }

  /** Returns the lines that end in this chunk. */
  take(chunk: Buffer): readonly string[] {
    const cut = chunk.lastIndexOf(NEWLINE)
    if (cut === -1) {
      this.#rest = Buffer.concat([this.#rest, chunk])
      return []
    }
    const lines = Buffer.concat([this.#rest, chunk.subarray(0, cut)]).toString('utf8')
    this.#rest = chunk.subarray(cut + 1)
    return lines.split('\n')
  }

  /** Returns the incomplete line, and drops it. */
  end(): string {
    const line = this.#rest.toString('utf8')
    this.#rest = Buffer.alloc(0)
    return line
  }
}
