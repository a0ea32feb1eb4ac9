/**
 * The port through which the warm start uses files. The simulator implements it too.
 *
 * @module
 */

import { appendFile, open, readdir, rename, rm } from 'node:fs/promises'

/** Its functions reject like those of `node:fs/promises`. */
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
